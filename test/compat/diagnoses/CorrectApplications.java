import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** A consumer for each group protocol, a share consumer, and a stateful exactly-once Kafka Streams application. */
public class CorrectApplications {
  public static void main(String[] args) throws Exception {
    var instances = new ArrayDeque<List<Runnable>>();
    for (var commands = new Scanner(System.in); commands.hasNextLine(); ) {
      if (commands.nextLine().equals("stop")) {
        instances.remove().forEach(Runnable::run);
        continue;
      }
      instances.add(List.of(
          consume(args[0], "java", "orders", Map.of("group.protocol", "consumer", "isolation.level", "read_committed")),
          consume(args[0], "java-classic", "ledger", Map.of("heartbeat.interval.ms", "500")),
          share(args[0]),
          count(args[0])));
    }
    System.exit(0);
  }

  /** Starts a consumer, and returns the function that stops it. */
  static Runnable consume(String bootstrap, String group, String topic, Map<String, String> settings) {
    var config = new Properties();
    config.putAll(settings);
    config.put("bootstrap.servers", bootstrap);
    config.put("group.id", group);
    config.put("auto.offset.reset", "earliest");
    config.put("auto.commit.interval.ms", "1000");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    new Thread(() -> {
      try (consumer) {
        consumer.subscribe(List.of(topic));
        while (true) consumer.poll(Duration.ofMillis(200));
      } catch (WakeupException stopped) {
        // Closing commits the position and leaves the group.
      }
    }).start();
    return consumer::wakeup;
  }

  /** Starts a share consumer, and returns the function that stops it. */
  static Runnable share(String bootstrap) {
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "group.id", "java-share");
    var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    new Thread(() -> {
      try (consumer) {
        consumer.subscribe(List.of("ledger"));
        while (true) consumer.poll(Duration.ofMillis(200));
      } catch (WakeupException stopped) {
        // Closing acknowledges the records and leaves the group.
      }
    }).start();
    return consumer::wakeup;
  }

  /** Starts a Kafka Streams instance, and returns the function that stops it. */
  static Runnable count(String bootstrap) throws Exception {
    var config = new Properties();
    config.put("bootstrap.servers", bootstrap);
    config.put("application.id", "streams");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("commit.interval.ms", "500");
    config.put("heartbeat.interval.ms", "500");
    config.put("repartition.purge.interval.ms", "2000");
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("state.dir", Files.createTempDirectory("state").toString());
    var builder = new StreamsBuilder();
    builder.<String, String>stream("orders")
        .groupBy((key, value) -> value)
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
    var streams = new KafkaStreams(builder.build(), config);
    streams.start();
    return () -> streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
  }
}
