import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a transaction for each name on stdin, which is its client id, transactional id and group. After a
 * failure, it aborts and runs another one. Prints each name with `committed`, `recovered` or `failed`.
 */
public class RunTransactions {
  static final String TOPIC = "orders";

  public static void main(String[] args) {
    List<String> names = new BufferedReader(new InputStreamReader(System.in)).lines().toList();
    ExecutorService threads = Executors.newFixedThreadPool(4);
    for (String name : names) {
      threads.execute(() -> System.out.println(name + " " + outcome(args[0], name)));
    }
    threads.shutdown();
  }

  static String outcome(String bootstrapServers, String name) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", bootstrapServers,
            "client.id", name,
            "transactional.id", name,
            "linger.ms", 0,
            "retry.backoff.ms", 5,
            "enable.metrics.push", false,
            "metric.reporters", "");
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    try {
      producer.initTransactions();
      try {
        transaction(producer, name);
        return "committed";
      } catch (KafkaException failure) {
        producer.abortTransaction();
        transaction(producer, name);
        return "recovered";
      }
    } catch (KafkaException failure) {
      return "failed";
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  @SuppressWarnings("removal")
  static void transaction(KafkaProducer<String, String> producer, String name) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(TOPIC, name));
    // The next call reports a failed send. Its future would do so before the producer has chosen its action.
    producer.flush();
    var offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(1));
    producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(name));
    producer.commitTransaction();
  }
}
