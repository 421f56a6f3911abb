// Pulsar's own client, which takes one order on each line and answers it on one. Argument: the URL. Each order begins with a token.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.*;

public class Application {
  public static void main(String[] args) throws Exception {
    var orders = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = orders.readLine()) != null; ) {
      String[] words = line.split(" ");
      var builder = PulsarClient.builder().serviceUrl(args[0]).authentication(AuthenticationFactory.token(words[0]));
      try (PulsarClient client = builder.build()) {
        String topic = words[2];
        int count = Integer.parseInt(words[3]);
        System.out.println("answer " + switch (words[1]) {
          case "send" -> send(client, topic, count);
          case "acknowledge-even" -> acknowledgeEven(client, topic, count);
          case "count-even" -> countEven(client, topic, count);
          default -> throw new IllegalArgumentException(words[1]);
        });
      } catch (Exception error) {
        System.out.println("answer " + error.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  static Consumer<Integer> subscribe(PulsarClient client, String topic) throws Exception {
    return client.newConsumer(Schema.INT32).topic(topic).subscriptionName("workers").subscriptionType(SubscriptionType.Shared)
        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest).isAckReceiptEnabled(true).subscribe();
  }

  // Sends the numbers from 0 on, one in each entry.
  static int send(PulsarClient client, String topic, int count) throws Exception {
    var producer = client.newProducer(Schema.INT32).topic(topic).enableBatching(false).maxPendingMessages(500).blockIfQueueFull(true).create();
    var receipts = new ArrayList<CompletableFuture<MessageId>>();
    for (int number = 0; number < count; number++) receipts.add(producer.sendAsync(number));
    for (var receipt : receipts) receipt.get();
    return count;
  }

  // Returns when the broker has confirmed each acknowledgement.
  static int acknowledgeEven(PulsarClient client, String topic, int count) throws Exception {
    var consumer = subscribe(client, topic);
    var receipts = new ArrayList<CompletableFuture<Void>>();
    for (int received = 0; received < count; received++) {
      var message = consumer.receive();
      if (message.getValue() % 2 == 0) receipts.add(consumer.acknowledgeAsync(message));
    }
    for (var receipt : receipts) receipt.get();
    return receipts.size();
  }

  // How many even numbers arrive before all odd ones have.
  static int countEven(PulsarClient client, String topic, int count) throws Exception {
    var consumer = subscribe(client, topic);
    int even = 0;
    for (int odd = 0; odd < count / 2; ) {
      if (consumer.receive().getValue() % 2 == 0) even++;
      else odd++;
    }
    return even;
  }
}
