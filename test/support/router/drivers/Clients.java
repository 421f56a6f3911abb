import java.sql.DriverManager;
import java.sql.SQLException;

/** Clients of pgjdbc, as drivers.ts describes them. It prepares a statement at its fifth use. */
public class Clients {
  static void run(String url, int client) {
    try (var connection = DriverManager.getConnection(url, "shop", System.getenv("PGPASSWORD"));
        var query = connection.prepareStatement("SELECT " + client * 1000 + " + ?")) {
      for (int n = 0; n < 25; n++) {
        query.setInt(1, n);
        var rows = query.executeQuery();
        System.out.println(rows.next() && rows.getInt(1) == client * 1000 + n);
      }
    } catch (SQLException error) {
      System.out.println("error " + error.getMessage());
    }
  }

  public static void main(String[] args) throws Exception {
    Class.forName("org.postgresql.Driver");
    var clients = new Thread[8];
    for (int i = 0; i < clients.length; i++) {
      int client = i + 1;
      clients[i] = new Thread(() -> run(args[0], client));
      clients[i].start();
    }
    for (var client : clients) client.join();
  }
}
