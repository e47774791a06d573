import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Share group acknowledgement scenarios. */
final class Acknowledgements {
    private Acknowledgements() {
    }

    static void addTo(Map<String, Main.Scenario> scenarios) {
        scenarios.put("implicit_acknowledgement", Acknowledgements::implicit);
        scenarios.put("explicit_acknowledgement", Acknowledgements::explicit);
        scenarios.put("delivery_limit_of_the_broker", broker -> deliveryLimit(broker, new ShareGroup(broker, "group"), 5));
        scenarios.put(
                "delivery_limit_of_a_group",
                broker -> deliveryLimit(broker, new ShareGroup(broker, "group", "share.delivery.count.limit", "3"), 3));
        scenarios.put("released_batch", Acknowledgements::releasedBatch);
        scenarios.put("unreadable_record", Acknowledgements::unreadable);
    }

    /** Formats the commit result of each partition. */
    static List<String> results(Map<TopicIdPartition, Optional<KafkaException>> committed) {
        return committed.entrySet().stream()
                .map(it -> it.getKey().partition() + " " + it.getValue().map(e -> e.getClass().getSimpleName()).orElse("done"))
                .sorted()
                .toList();
    }

    private static Object implicit(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group");
        Map<String, Object> report = Main.report();
        Queue<String> callbacks = new ConcurrentLinkedQueue<>();
        try (var consumer = group.implicit(topic)) {
            consumer.setAcknowledgementCommitCallback((offsets, error) ->
                    offsets.values().forEach(each -> each.forEach(offset -> callbacks.add(offset + " " + error))));
            ShareGroup.writeBatch(broker, topic, 0, 2);
            report.put("first", ShareGroup.deliveries(ShareGroup.next(consumer)));
            report.put("misused", Broker.exceptionName(() -> consumer.acknowledge(topic, 0, 1, ACCEPT)));
            report.put("committed", results(consumer.commitSync()));
            report.put("committed_again", results(consumer.commitSync()));
            ShareGroup.writeBatch(broker, topic, 2, 4);
            report.put("second", ShareGroup.deliveries(ShareGroup.next(consumer)));
            consumer.commitAsync();
            ShareGroup.writeBatch(broker, topic, 4, 5);
            report.put("third", ShareGroup.deliveries(ShareGroup.next(consumer)));
            ShareGroup.writeBatch(broker, topic, 5, 6);
            report.put("fourth", ShareGroup.deliveries(ShareGroup.next(consumer)));
            Broker.await("the acknowledgement callbacks", () -> {
                // Callbacks are called by polls.
                ShareGroup.assertNoRecords(consumer, 10);
                return callbacks.size() >= 6;
            });
            report.put("callbacks", callbacks.stream().sorted().toList());
            ShareGroup.writeBatch(broker, topic, 6, 8);
            report.put("unfinished", ShareGroup.deliveries(ShareGroup.next(consumer)));
        }
        try (var consumer = group.implicit(topic)) {
            report.put("after_close", ShareGroup.deliveries(ShareGroup.next(consumer)));
        }
        return report;
    }

    private static Object explicit(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group");
        Map<String, Object> report = Main.report();
        ShareGroup.writeBatch(broker, topic, 0, 6);
        try (var consumer = group.explicit(topic)) {
            var first = ShareGroup.next(consumer);
            report.put("first", ShareGroup.deliveries(first));
            report.put("polled_too_early", Broker.exceptionName(() -> consumer.poll(Broker.POLL)));
            AcknowledgeType[] types = {ACCEPT, RELEASE, REJECT, RELEASE, ACCEPT, REJECT};
            for (int i = 0; i < types.length; i++) consumer.acknowledge(first.get(i), types[i]);
            report.put("committed", results(consumer.commitSync()));
            report.put("acknowledged_again", Broker.exceptionName(() -> consumer.acknowledge(first.get(0))));
            var second = ShareGroup.next(consumer);
            report.put("second", ShareGroup.deliveries(second));
            consumer.acknowledge(second.get(0));
            // The last acknowledgement wins.
            consumer.acknowledge(second.get(1), RELEASE);
            consumer.acknowledge(second.get(1), ACCEPT);
            ShareGroup.writeBatch(broker, topic, 6, 9);
            var third = ShareGroup.next(consumer);
            report.put("third", ShareGroup.deliveries(third));
            // Accept one, release one, and leave one unacknowledged.
            consumer.acknowledge(third.get(0));
            consumer.acknowledge(third.get(1), RELEASE);
        }
        try (var consumer = group.explicit(topic)) {
            var rest = ShareGroup.next(consumer);
            report.put("after_close", ShareGroup.deliveries(rest));
            for (var each : rest) consumer.acknowledge(each);
        }
        return report;
    }

    /** Released records are redelivered until they reach the delivery limit. */
    private static Object deliveryLimit(Broker broker, ShareGroup group, int limit) throws Exception {
        String topic = broker.topic("topic", 1);
        List<String> delivered = new ArrayList<>();
        ShareGroup.writeBatch(broker, topic, 0, 1);
        try (var consumer = group.explicit(topic)) {
            while (delivered.size() < limit) release(consumer, delivered);
            ShareGroup.writeBatch(broker, topic, 1, 2);
            release(consumer, delivered);
        }
        return delivered;
    }

    private static void release(KafkaShareConsumer<String, String> consumer, List<String> delivered)
            throws Exception {
        var records = ShareGroup.next(consumer);
        delivered.addAll(ShareGroup.deliveries(records));
        for (var each : records) consumer.acknowledge(each, RELEASE);
        consumer.commitSync();
    }

    /** Released records are redelivered until they reach the delivery limit. */
    private static Object releasedBatch(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group");
        List<String> delivered = new ArrayList<>();
        ShareGroup.writeBatch(broker, topic, 0, 8);
        try (var consumer = group.explicit(topic)) {
            while (delivered.size() < 8 * 5) release(consumer, delivered);
        }
        return delivered.stream().sorted().toList();
    }

    /** A record that the deserialiser refuses is acknowledged by its offset. */
    private static Object unreadable(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group");
        ShareGroup.writeBatch(broker, topic, 0, 3);
        List<String> report = new ArrayList<>();
        Object[] refusing = {"value.deserializer", Refusing.class.getName()};
        try (var consumer = group.explicit(topic, refusing)) {
            while (report.size() < 3) {
                try {
                    for (var each : consumer.poll(Broker.POLL)) {
                        report.add(each.value());
                        consumer.acknowledge(each);
                    }
                } catch (RecordDeserializationException error) {
                    report.add("refused " + error.offset());
                    consumer.acknowledge(topic, 0, error.offset(), REJECT);
                }
            }
            report.addAll(results(consumer.commitSync()));
        }
        return report;
    }

    /** A deserializer that rejects the value "1". */
    public static final class Refusing extends StringDeserializer {
        @Override
        public String deserialize(String topic, Headers headers, ByteBuffer data) {
            String text = super.deserialize(topic, headers, data);
            if (text.equals("1")) throw new SerializationException(text);
            return text;
        }
    }
}
