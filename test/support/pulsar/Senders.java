// Pulsar's own client sends numbered messages to some topics, and prints each receipt. Arguments: the URL, then the topics.
// Topics named "alert…" get the client settings that the manual recommends; the others get the defaults.
import static java.util.concurrent.TimeUnit.SECONDS;

import org.apache.pulsar.client.api.*;

public class Senders {
  public static void main(String[] args) throws Exception {
    PulsarClient usual = PulsarClient.builder().serviceUrl(args[0]).build();
    PulsarClient alert = PulsarClient.builder().serviceUrl(args[0])
        .keepAliveInterval(5, SECONDS).connectionTimeout(3, SECONDS).maxBackoffInterval(2, SECONDS).build();
    for (int at = 1; at < args.length; at++) {
      String topic = args[at];
      new Thread(() -> send(topic.startsWith("alert") ? alert : usual, topic)).start();
    }
    System.in.read();
    System.exit(0);
  }

  static void send(PulsarClient client, String topic) {
    while (true) {
      try (Producer<byte[]> producer = client.newProducer().topic(topic).enableBatching(false).sendTimeout(0, SECONDS).create()) {
        for (int number = 0; ; number++) {
          producer.send(Integer.toString(number).getBytes());
          System.out.println("receipt " + topic);
          Thread.sleep(500);
        }
      } catch (Exception error) {
        error.printStackTrace();
      }
    }
  }
}
