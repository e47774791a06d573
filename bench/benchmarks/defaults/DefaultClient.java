import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** For each input line "ADDRESS TOPIC", produces and consumes a record, and prints the ms or the error. */
public class DefaultClient {
  private static final int IDLE_MS = 100;

  public static void main(String[] args) {
    var input = new Scanner(System.in);
    while (input.hasNext()) {
      try {
        System.out.println(test(input.next(), input.next()));
      } catch (Exception error) {
        System.out.println(error.toString().replace('\n', ' '));
      }
    }
  }

  private static double test(String address, String topic) throws Exception {
    long startedNs = System.nanoTime();
    var out = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", address), out, out)) {
      producer.send(new ProducerRecord<>(topic, topic)).get();
    }
    Map<String, Object> config =
        Map.of("bootstrap.servers", address, "group.id", topic, "auto.offset.reset", "earliest");
    var in = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(config, in, in)) {
      consumer.subscribe(List.of(topic));
      var records = consumer.poll(Duration.ofSeconds(30));
      if (records.isEmpty() || !records.iterator().next().value().equals(topic)) {
        throw new IllegalStateException("The record was not received");
      }
      consumer.poll(Duration.ofMillis(IDLE_MS));
    }
    return (System.nanoTime() - startedNs) / 1e6 - IDLE_MS;
  }
}
