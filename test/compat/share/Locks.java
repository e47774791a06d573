import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Acquisition lock scenarios. */
final class Locks {
    /** Long enough for a busy machine. */
    private static final int LOCK_MS = 3000;

    private Locks() {
    }

    static void addTo(Map<String, Main.Scenario> scenarios) {
        scenarios.put("lock_timeout", Locks::timeout);
        scenarios.put("renewed_locks", Locks::renewed);
        scenarios.put("renewal_not_allowed", Locks::notAllowed);
        scenarios.put("most_locks", Locks::mostLocks);
    }

    private static ShareGroup group(Broker broker, int lockMs, String... configs) throws Exception {
        ShareGroup group = new ShareGroup(broker, "group", configs);
        group.set("share.record.lock.duration.ms", Integer.toString(lockMs));
        return group;
    }

    /** Records go to another member when their locks expire. */
    private static Object timeout(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = group(broker, LOCK_MS);
        Map<String, Object> report = Main.report();
        ShareGroup.writeBatch(broker, topic, 0, 2);
        try (var slow = group.explicit(topic); var other = group.implicit(topic)) {
            var first = ShareGroup.next(slow);
            report.put("slow", ShareGroup.deliveries(first));
            report.put("lock", slow.acquisitionLockTimeoutMs().orElse(null));
            report.put("other", ShareGroup.each(ShareGroup.next(other), ConsumerRecord::value));
            for (var each : first) slow.acknowledge(each);
            report.put("too_late", Acknowledgements.results(slow.commitSync()));
        }
        return report;
    }

    /** Renewing a lock keeps the record beyond the lock duration. */
    private static Object renewed(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = group(broker, LOCK_MS);
        Map<String, Object> report = Main.report();
        Queue<String> callbacks = new ConcurrentLinkedQueue<>();
        ShareGroup.writeBatch(broker, topic, 0, 1);
        try (var slow = group.explicit(topic, "share.acquire.mode", "record_limit"); var other = group.implicit(topic)) {
            slow.setAcknowledgementCommitCallback((offsets, error) -> callbacks.add(offsets.values() + " " + error));
            List<String> delivered = new ArrayList<>();
            long end = System.nanoTime() + 3 * LOCK_MS * 1_000_000L;
            while (System.nanoTime() < end) {
                var records = ShareGroup.next(slow);
                delivered.addAll(ShareGroup.deliveries(records));
                for (var each : records) slow.acknowledge(each, RENEW);
                slow.commitSync();
                ShareGroup.assertNoRecords(other, LOCK_MS / 10);
            }
            report.put("renewed", delivered.stream().distinct().toList());
            report.put("callbacks", callbacks.stream().distinct().toList());
            for (var each : ShareGroup.next(slow)) slow.acknowledge(each);
            report.put("done", Acknowledgements.results(slow.commitSync()));
            ShareGroup.writeBatch(broker, topic, 1, 2);
            report.put("other", ShareGroup.each(ShareGroup.next(other), ConsumerRecord::value));
        }
        return report;
    }

    private static Object notAllowed(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = group(broker, LOCK_MS, "share.renew.acknowledge.enable", "false");
        ShareGroup.writeBatch(broker, topic, 0, 1);
        try (var consumer = group.explicit(topic)) {
            for (var each : ShareGroup.next(consumer)) consumer.acknowledge(each, RENEW);
            var committed = Acknowledgements.results(consumer.commitSync());
            return Main.report("committed", committed, "next", ShareGroup.deliveries(ShareGroup.next(consumer)));
        }
    }

    /** The number of in-flight records per partition is limited. */
    private static Object mostLocks(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group", "share.partition.max.record.locks", "100");
        for (int i = 0; i < 300; i += 20) ShareGroup.writeBatch(broker, topic, i, i + 20);
        List<Integer> sizes = new ArrayList<>();
        try (var consumer = group.explicit(topic)) {
            for (int left = 300; left > 0; left -= sizes.get(sizes.size() - 1)) {
                var records = ShareGroup.next(consumer);
                sizes.add(records.size());
                for (var each : records) consumer.acknowledge(each);
                consumer.commitSync();
            }
        }
        return sizes;
    }
}
