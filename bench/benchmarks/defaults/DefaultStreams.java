import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/**
 * For each input line "ADDRESS TOPIC", produces a record, processes it with Kafka Streams, and prints the ms or the error.
 * The argument is the state directory.
 */
public class DefaultStreams {
  private static final int IDLE_MS = 100;

  public static void main(String[] args) {
    var input = new Scanner(System.in);
    while (input.hasNext()) {
      try {
        System.out.println(test(input.next(), input.next(), args[0]));
      } catch (Exception error) {
        System.out.println(error.toString().replace('\n', ' '));
      }
    }
  }

  private static double test(String address, String topic, String stateDirectory) throws Exception {
    var config = new Properties();
    config.put("bootstrap.servers", address);
    config.put("application.id", topic);
    config.put("state.dir", stateDirectory);
    long startedNs = System.nanoTime();
    var out = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", address), out, out)) {
      producer.send(new ProducerRecord<>(topic, topic)).get();
    }
    var received = new CompletableFuture<String>();
    var builder = new StreamsBuilder();
    builder.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
        .foreach((key, value) -> received.complete(value));
    var streams = new KafkaStreams(builder.build(), config);
    try {
      streams.start();
      if (!received.get(30, TimeUnit.SECONDS).equals(topic)) {
        throw new IllegalStateException("The record was not received");
      }
      Thread.sleep(IDLE_MS);
    } finally {
      if (!streams.close(Duration.ofSeconds(30))) {
        throw new IllegalStateException("Kafka Streams did not close");
      }
    }
    return (System.nanoTime() - startedNs) / 1e6 - IDLE_MS;
  }
}
