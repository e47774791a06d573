import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** For each input line "PORT TOPIC RECORDS", reads the topic and prints the duration in seconds. */
public class BacklogConsumer {
  public static void main(String[] args) {
    var input = new Scanner(System.in);
    while (input.hasNext()) {
      System.out.println(read(input.nextInt(), input.next(), input.nextInt()));
    }
  }

  private static double read(int port, String topic, int records) {
    // Closing waits for the fetch that is pending at the end of the log.
    Map<String, Object> config =
        Map.of("bootstrap.servers", "127.0.0.1:" + port, "fetch.max.wait.ms", 10);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(config, bytes, bytes)) {
      var partitions =
          consumer.partitionsFor(topic).stream()
              .map(info -> new TopicPartition(topic, info.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      partitions.forEach(consumer::position);
      long startedNs = System.nanoTime();
      for (int received = 0; received < records; ) {
        int count = consumer.poll(Duration.ofSeconds(30)).count();
        if (count == 0) {
          throw new IllegalStateException("Timed out after " + received + " records");
        }
        received += count;
      }
      return (System.nanoTime() - startedNs) / 1e9;
    }
  }
}
