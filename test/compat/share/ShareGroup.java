import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A scenario's share group. By default it starts at the earliest offset and uses long locks, so that a busy machine
 * causes no redelivery.
 */
final class ShareGroup {
    final String id;
    private final Broker broker;

    /** @param configs alternating group config names and values */
    ShareGroup(Broker broker, String what, String... configs) throws Exception {
        this.broker = broker;
        id = broker.named(what);
        set("share.auto.offset.reset", "earliest", "share.record.lock.duration.ms", "60000");
        set(configs);
    }

    void set(String... pairs) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        for (int i = 0; i < pairs.length; i += 2) {
            changes.add(new AlterConfigOp(new ConfigEntry(pairs[i], pairs[i + 1]), AlterConfigOp.OpType.SET));
        }
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, id);
        try (Admin admin = broker.admin()) {
            Broker.get(admin.incrementalAlterConfigs(Map.of(group, changes)).all());
        }
    }

    /** A member that acknowledges by polling again. */
    KafkaShareConsumer<String, String> implicit(String topic, Object... pairs) {
        return consumer("implicit", topic, pairs);
    }

    /** A member that acknowledges each record explicitly. */
    KafkaShareConsumer<String, String> explicit(String topic, Object... pairs) {
        return consumer("explicit", topic, pairs);
    }

    private KafkaShareConsumer<String, String> consumer(String mode, String topic, Object... pairs) {
        Map<String, Object> config = new HashMap<>(broker.config(pairs));
        config.putAll(Map.of("group.id", id, "share.acknowledgement.mode", mode));
        config.putIfAbsent("value.deserializer", StringDeserializer.class.getName());
        config.put("key.deserializer", StringDeserializer.class.getName());
        KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(config);
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Returns the first non-empty poll. */
    static List<ConsumerRecord<String, String>> next(KafkaShareConsumer<String, String> consumer) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Broker.await("records", () -> {
            consumer.poll(Broker.POLL).forEach(records::add);
            return !records.isEmpty();
        });
        return records;
    }

    static <T> List<T> each(List<ConsumerRecord<String, String>> records, Function<ConsumerRecord<String, String>, T> of) {
        return records.stream().map(of).toList();
    }

    /** Formats each record as its value and delivery count: `0 x1`. */
    static List<String> deliveries(List<ConsumerRecord<String, String>> records) {
        return each(records, it -> it.value() + " x" + it.deliveryCount().orElse((short) -1));
    }

    /** Produces the numbers in [from, to) as one batch. */
    static void writeBatch(Broker broker, String topic, int from, int to) throws Exception {
        Object[] batching = {"linger.ms", 60_000, "batch.size", 1 << 20};
        try (KafkaProducer<String, String> producer = broker.producer(batching)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = from; i < to; i++) sent.add(producer.send(new ProducerRecord<>(topic, Integer.toString(i))));
            producer.flush();
            for (Future<?> each : sent) each.get(Broker.DEADLINE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Fails if a record arrives within {@code ms}. */
    static void assertNoRecords(KafkaShareConsumer<String, String> consumer, int ms) {
        var records = consumer.poll(Duration.ofMillis(ms));
        if (!records.isEmpty()) throw new AssertionError(records.count() + " unexpected records");
    }
}
