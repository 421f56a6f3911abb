import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A writer of lab/client/impatient.ts for any JDBC driver. Arguments: the URL, and the first number. */
void main(String[] args) throws Exception {
  var timer = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  var connection = DriverManager.getConnection(args[0]);
  for (long next = Long.parseLong(args[1]), errors = 0; errors < 3; Thread.sleep(100)) {
    long n = next++;
    try (var statement = connection.createStatement()) {
      // setQueryTimeout does the same, but takes whole seconds.
      var cancel = timer.schedule(() -> {
        IO.println("cancel " + n);
        statement.cancel();
        return null;
      }, 500, TimeUnit.MILLISECONDS);
      try {
        statement.executeUpdate("INSERT INTO numbers VALUES (" + n + ")");
      } finally {
        cancel.cancel(false);
      }
      IO.println("ok " + n);
      errors = 0;
    } catch (SQLException error) {
      System.err.println(error);
      errors++;
    }
  }
}
