// Pulsar's own client, with a producer and a consumer on each of several topics, and a record of what was acknowledged.
// Each line of standard input is a request, and gets one line of JSON. See traffic.ts.
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.impl.ProducerImpl;
import org.apache.pulsar.client.impl.PulsarClientImpl;

public class Traffic {
  static final long EVERY_MS = Long.parseLong(System.getenv("EVERY_MS"));
  static final int BYTES = Integer.parseInt(System.getenv("BYTES")), MESSAGES = Integer.parseInt(System.getenv("MESSAGES"));
  /** The client's queues count messages, and the default of 1,000 large ones would fill its memory. */
  static final int QUEUE = Math.min(1_000, (4 << 20) / BYTES);
  /** A reader gives up when it has got nothing new for this long. */
  static final long PATIENCE_MS = 120_000;

  static PulsarClient client;
  static volatile boolean producing = true;

  static long now() {
    return System.nanoTime() / 1_000_000;
  }

  /** Tries again until the work returns. */
  static Thread persist(String what, Callable<Void> work) {
    var thread = new Thread(() -> {
      for (;;) {
        try {
          work.call();
          return;
        } catch (Exception error) {
          System.err.println(java.time.Instant.now() + " " + what + ": " + error);
          java.util.concurrent.locks.LockSupport.parkNanos(500_000_000);
        }
      }
    });
    thread.start();
    return thread;
  }

  static class Topic {
    final String name;
    final BitSet acknowledged = new BitSet(), consumed = new BitSet(), reread = new BitSet();
    int next;
    volatile String broker = "";
    long acknowledgedAt = now(), gapMs, rereadAt;

    Topic(String name) {
      this.name = name;
    }

    byte[] payload(int number) {
      var bytes = new byte[BYTES];
      new Random(31L * name.hashCode() + number).nextBytes(bytes);
      return ByteBuffer.wrap(bytes).putInt(number).array();
    }

    /** Whether it is new. A message with another byte than was sent does not count. */
    synchronized boolean note(BitSet got, byte[] data) {
      int number = data.length < 4 ? -1 : ByteBuffer.wrap(data).getInt();
      if (number < 0 || got.get(number) || !Arrays.equals(data, payload(number))) return false;
      got.set(number);
      return true;
    }

    synchronized int acknowledgedAmong(BitSet got) {
      var both = (BitSet) got.clone();
      both.and(acknowledged);
      return both.cardinality();
    }

    synchronized void acknowledge(int number) {
      if (!producing) return;
      acknowledged.set(number);
      gapMs = Math.max(gapMs, now() - acknowledgedAt);
      acknowledgedAt = now();
    }

    Void produce() throws Exception {
      try (var producer = client.newProducer().topic(name).enableBatching(false).create()) {
        for (; producing && acknowledged.cardinality() < MESSAGES; Thread.sleep(EVERY_MS)) {
          int number = next++;
          try {
            producer.send(payload(number));
            acknowledge(number);
            var connection = ((ProducerImpl<?>) producer).getClientCnx();
            if (connection != null) broker = ((InetSocketAddress) connection.ctx().channel().remoteAddress()).getHostString();
          } catch (PulsarClientException.TimeoutException late) {
            System.err.println(late);
          }
        }
      }
      return null;
    }

    /** Shared, so that a connection which the broker still believes in does not lock its successor out. */
    Void consume() throws Exception {
      var wanted = client.newConsumer().topic(name).subscriptionName("traffic").subscriptionType(SubscriptionType.Shared);
      wanted.subscriptionInitialPosition(SubscriptionInitialPosition.Earliest).acknowledgmentGroupTime(5, SECONDS);
      try (var consumer = wanted.receiverQueueSize(QUEUE).subscribe()) {
        for (;;) {
          var message = consumer.receive();
          note(consumed, message.getData());
          consumer.acknowledgeAsync(message);
        }
      }
    }

    synchronized boolean awaits(BitSet got) {
      return acknowledgedAmong(got) < acknowledged.cardinality() && now() - rereadAt < PATIENCE_MS;
    }

    Void readFromStart() throws Exception {
      if (awaits(reread)) {
        try (var reader = client.newReader().topic(name).startMessageId(MessageId.earliest).receiverQueueSize(QUEUE).create()) {
          while (awaits(reread)) {
            var message = reader.readNext(1, SECONDS);
            if (message != null && note(reread, message.getData())) rereadAt = now();
          }
        }
      }
      while (awaits(consumed)) Thread.sleep(100);
      return null;
    }

    synchronized String report(boolean endsLap) {
      long gap = Math.max(gapMs, producing ? now() - acknowledgedAt : 0);
      if (endsLap) gapMs = 0;
      return String.format(
          "{\"topic\":\"%s\",\"broker\":\"%s\",\"acknowledged\":%d,\"consumed\":%d,\"reread\":%d,\"gapMs\":%d}",
          name, broker, acknowledged.cardinality(), acknowledgedAmong(consumed), acknowledgedAmong(reread), gap);
    }
  }

  static PulsarClient connect() throws Exception {
    var builder = PulsarClient.builder().serviceUrl(System.getenv("SERVICE_URL")).ioThreads(1).statsInterval(0, SECONDS);
    if (System.getenv("TOKEN") != null)
      builder.authentication(AuthenticationFactory.token(System.getenv("TOKEN"))).tlsTrustCertsFilePath(System.getenv("AUTHORITY"));
    if (System.getenv("QUICK") != null) {
      builder.keepAliveInterval(5, SECONDS).connectionTimeout(3, SECONDS).maxBackoffInterval(2, SECONDS);
    }
    return builder.build();
  }

  static void finish(List<Topic> topics) throws Exception {
    producing = false;
    var readers = new ArrayList<Thread>();
    for (var topic : topics) {
      topic.rereadAt = now();
      readers.add(persist("reader of " + topic.name, topic::readFromStart));
    }
    for (var reader : readers) reader.join();
  }

  public static void main(String[] names) throws Exception {
    var answers = System.out;
    System.setOut(System.err);
    client = connect();
    var topics = Arrays.stream(names).map(Topic::new).toList();
    for (var topic : topics) {
      persist("consumer of " + topic.name, topic::consume);
      persist("producer of " + topic.name, topic::produce);
    }
    var requests = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = requests.readLine()) != null; ) {
      var words = line.split(" ");
      // The client's own updateServiceUrl would also close the connections to a dead broker, which a load balancer cannot do.
      if (words[0].equals("brokers")) ((PulsarClientImpl) client).getLookup().updateServiceUrl(words[1]);
      if (words[0].equals("finish")) finish(topics);
      answers.println(topics.stream().map(topic -> topic.report(words[0].equals("lap"))).toList());
    }
    System.exit(0);
  }
}
