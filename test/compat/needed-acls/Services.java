import java.nio.file.Files;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** Two services that process one record and exit. Arguments: java|streams BOOTSTRAP NAME. NAME is also the user. */
public class Services {
  public static void main(String[] args) {
    try {
      if (args[0].equals("streams")) count(settings(args[1], args[2]), args[2]);
      else copy(settings(args[1], args[2]), args[2]);
      System.exit(0);
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  static Map<String, Object> settings(String bootstrap, String user) {
    return new HashMap<>(Map.of(
        "bootstrap.servers", bootstrap,
        "security.protocol", "SASL_PLAINTEXT",
        "sasl.mechanism", "PLAIN",
        "sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=\""
            + user + "\" password=\"secret\";"));
  }

  /** Creates a topic, copies a record in a transaction, and writes another with an idempotent producer. */
  static void copy(Map<String, Object> settings, String name) throws Exception {
    try (Admin admin = Admin.create(settings)) {
      admin.listTopics().names().get();
      admin.listGroups().all().get();
      admin.createTopics(List.of(new NewTopic(name + ".audit", 1, (short) 1))).all().get();
      admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, name + ".in"))).all().get();
    }
    var text = new StringSerializer();
    try (var audit = new KafkaProducer<>(settings, text, text)) {
      audit.send(new ProducerRecord<>(name + ".audit", "started")).get();
    }
    settings.putAll(Map.of("group.id", name + ".copy", "group.protocol", "consumer", "auto.offset.reset", "earliest",
        "enable.auto.commit", "false", "transactional.id", name + ".tx-" + UUID.randomUUID()));
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(settings, text, text)) {
      producer.initTransactions();
      consumer.subscribe(List.of(name + ".in"));
      ConsumerRecords<String, String> records;
      do records = consumer.poll(Duration.ofMillis(100));
      while (records.isEmpty());
      producer.beginTransaction();
      for (var record : records) producer.send(new ProducerRecord<>(name + ".out", record.value()));
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
    }
  }

  /** Counts with exactly-once, a repartition topic and a changelog, and stays until it has purged. */
  static void count(Map<String, Object> settings, String name) throws Exception {
    settings.putAll(Map.of("application.id", name + ".count", "processing.guarantee", "exactly_once_v2",
        "state.dir", Files.createTempDirectory("streams").toString(), "statestore.cache.max.bytes", 0,
        "repartition.purge.interval.ms", 100));
    var builder = new StreamsBuilder();
    var counted = new CountDownLatch(1);
    var text = Serdes.String();
    builder.stream(name + ".in", Consumed.with(text, text))
        .groupBy((key, value) -> value, Grouped.with(text, text))
        .count()
        .toStream()
        .peek((key, count) -> counted.countDown())
        .to(name + ".out", Produced.with(text, Serdes.Long()));
    try (var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings))) {
      streams.setUncaughtExceptionHandler(error -> {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
        return null;
      });
      streams.start();
      counted.await();
      while (!hasPurged(streams, settings)) Thread.sleep(100);
    }
  }

  static boolean hasPurged(KafkaStreams streams, Map<String, Object> settings) throws Exception {
    for (var thread : streams.metadataForLocalThreads()) {
      for (var task : thread.activeTasks()) {
        for (TopicPartition partition : task.topicPartitions()) {
          if (!partition.topic().endsWith("-repartition")) continue;
          try (Admin admin = Admin.create(settings)) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest())).partitionResult(partition).get().offset() > 0;
          }
        }
      }
    }
    return false;
  }
}
