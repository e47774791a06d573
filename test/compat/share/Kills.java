import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Share consumers for crash tests. They print {@code took 5x1 6x1} (values and delivery counts), then {@code done 5
 * 6} if the commit succeeded or {@code unsure 5 6} if it failed.
 */
final class Kills {
    private static final int RECORDS = 300;
    private static final int BATCH = 10;

    private Kills() {
    }

    static void addTo(Map<String, Main.Scenario> scenarios) {
        scenarios.put("work_to_do", Kills::prepare);
        scenarios.put("work", Kills::work);
        scenarios.put("work_is_done", Kills::awaitEnd);
    }

    private static Object prepare(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        new ShareGroup(broker, "group");
        for (int i = 0; i < RECORDS; i += BATCH) ShareGroup.writeBatch(broker, topic, i, i + BATCH);
        return RECORDS;
    }

    /** Poison records are released on every delivery. */
    private static boolean isPoison(ConsumerRecord<String, String> record) {
        return record.value().endsWith("7");
    }

    private static Object work(Broker broker) throws Exception {
        ShareGroup group = new ShareGroup(broker, "group");
        try (var consumer = group.explicit(broker.named("topic"), "max.poll.records", BATCH)) {
            while (true) {
                var records = ShareGroup.next(consumer);
                printEvent("took", ShareGroup.each(records, it -> it.value() + "x" + it.deliveryCount().get()));
                for (var each : records) consumer.acknowledge(each, isPoison(each) ? RELEASE : ACCEPT);
                printEvent(isCommitted(consumer) ? "done" : "unsure", ShareGroup.each(records, ConsumerRecord::value));
            }
        }
    }

    private static void printEvent(String what, List<String> values) {
        synchronized (System.out) {
            System.out.println(values.stream().collect(Collectors.joining(" ", what + " ", "")));
        }
    }

    private static boolean isCommitted(KafkaShareConsumer<String, String> consumer) {
        try {
            return consumer.commitSync().values().stream().noneMatch(error -> error.isPresent());
        } catch (KafkaException error) {
            return false;
        }
    }

    /** Waits until the group has nothing left to read. */
    private static Object awaitEnd(Broker broker) throws Exception {
        TopicPartition partition = new TopicPartition(broker.named("topic"), 0);
        Map<String, ListShareGroupOffsetsSpec> all = Map.of(broker.named("group"), new ListShareGroupOffsetsSpec());
        try (Admin admin = broker.admin()) {
            long end = Broker.get(admin.listOffsets(Map.of(partition, OffsetSpec.latest())).all()).get(partition).offset();
            Broker.await("the group to be done", () -> {
                var offsets = Broker.get(admin.listShareGroupOffsets(all).partitionsToOffsetInfo(broker.named("group")));
                return offsets.containsKey(partition) && offsets.get(partition).lag().equals(Optional.of(0L));
            });
            return end;
        }
    }
}
