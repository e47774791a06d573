import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Share group fetch scenarios: distribution, batching, isolation and start offsets. */
final class Reading {
    private Reading() {
    }

    static void addTo(Map<String, Main.Scenario> scenarios) {
        scenarios.put("two_consumers_on_one_partition", Reading::twoConsumers);
        scenarios.put("batches", broker -> sizes(broker, "batch_optimized"));
        scenarios.put("record_limit", broker -> sizes(broker, "record_limit"));
        scenarios.put("isolation", Reading::isolation);
        scenarios.put("begins_with_the_earliest", broker -> begin(broker, "earliest"));
        scenarios.put("begins_with_the_latest", broker -> begin(broker, "latest"));
        scenarios.put("begins_with_the_last_hour", broker -> begin(broker, "by_duration:PT1H"));
    }

    /** Polls on a thread of its own, until it is closed. */
    private static final class Reader implements AutoCloseable {
        final ConcurrentLinkedQueue<ConsumerRecord<String, String>> read = new ConcurrentLinkedQueue<>();
        private final KafkaShareConsumer<String, String> consumer;
        private final Thread thread = new Thread(this::run);
        private volatile boolean running = true;

        Reader(KafkaShareConsumer<String, String> consumer) {
            this.consumer = consumer;
            thread.start();
        }

        private void run() {
            while (running) consumer.poll(Broker.POLL).forEach(read::add);
            consumer.commitSync();
            consumer.close();
        }

        @Override
        public void close() throws Exception {
            running = false;
            thread.join(Broker.DEADLINE.toMillis());
        }
    }

    /** Each record goes to exactly one of two consumers. */
    private static Object twoConsumers(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group");
        int written = 0;
        try (Reader one = new Reader(group.implicit(topic)); Reader other = new Reader(group.implicit(topic))) {
            while (written < 1000 || one.read.isEmpty() || other.read.isEmpty()) {
                ShareGroup.writeBatch(broker, topic, written, written + 50);
                written += 50;
            }
            int all = written;
            Broker.await(all + " records", () -> one.read.size() + other.read.size() >= all);
            List<ConsumerRecord<String, String>> read = new ArrayList<>(one.read);
            read.addAll(other.read);
            long distinct = read.stream().map(ConsumerRecord::offset).distinct().count();
            return Main.report(
                    "twice", read.size() - distinct,
                    "missing", all - distinct,
                    "deliveries", read.stream().map(it -> it.deliveryCount().get()).distinct().toList());
        }
    }

    /** Returns the poll sizes for two batches with max.poll.records=10. */
    private static Object sizes(Broker broker, String mode) throws Exception {
        String topic = broker.topic("topic", 1, Map.of("compression.type", "zstd"));
        ShareGroup group = new ShareGroup(broker, "group");
        ShareGroup.writeBatch(broker, topic, 0, 25);
        ShareGroup.writeBatch(broker, topic, 25, 50);
        List<Integer> sizes = new ArrayList<>();
        Set<String> values = ConcurrentHashMap.newKeySet();
        try (var consumer = group.implicit(topic, "share.acquire.mode", mode, "max.poll.records", 10)) {
            while (values.size() < 50) {
                var records = ShareGroup.next(consumer);
                sizes.add(records.size());
                values.addAll(ShareGroup.each(records, ConsumerRecord::value));
            }
        }
        return sizes;
    }

    /** One group uses read_committed and the other read_uncommitted. */
    private static Object isolation(Broker broker) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup committed = new ShareGroup(broker, "committed", "share.isolation.level", "read_committed");
        ShareGroup all = new ShareGroup(broker, "all");
        Map<String, Object> report = Main.report();
        try (KafkaProducer<String, String> producer = broker.transactional("producer");
                var committedReader = committed.implicit(topic);
                var quick = all.implicit(topic)) {
            transact(producer, topic, 0, 2, true);
            transact(producer, topic, 2, 4, false);
            transact(producer, topic, 4, 6, true);
            transact(producer, topic, 6, 8, false);
            producer.beginTransaction();
            Broker.send(producer, topic, 8, 10);
            // An open transaction also holds back other producers' records.
            broker.write(topic, 10, 11);
            report.put("all", values(quick, 11));
            report.put("committed", values(committedReader, 4));
            ShareGroup.assertNoRecords(committedReader, 200);
            producer.commitTransaction();
            report.put("closed", values(committedReader, 3));
        }
        return report;
    }

    private static void transact(KafkaProducer<String, String> producer, String topic, int from, int to, boolean commits)
            throws Exception {
        producer.beginTransaction();
        Broker.send(producer, topic, from, to);
        if (commits) producer.commitTransaction();
        else producer.abortTransaction();
    }

    /** Consumes until `count` records have arrived. */
    private static List<String> values(KafkaShareConsumer<String, String> consumer, int count) throws Exception {
        List<String> values = new ArrayList<>();
        while (values.size() < count) values.addAll(ShareGroup.each(ShareGroup.next(consumer), ConsumerRecord::value));
        return values;
    }

    /** Returns the first record delivered under an offset reset strategy. */
    private static Object begin(Broker broker, String reset) throws Exception {
        String topic = broker.topic("topic", 1);
        ShareGroup group = new ShareGroup(broker, "group", "share.auto.offset.reset", reset);
        long now = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = broker.producer(); var consumer = group.implicit(topic)) {
            send(producer, topic, "old", now - Duration.ofHours(2).toMillis());
            send(producer, topic, "of this hour", now - Duration.ofMinutes(10).toMillis());
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            Broker.await("a record", () -> {
                consumer.poll(Broker.POLL).forEach(records::add);
                // The start offset is set some time after the consumer starts.
                if (records.isEmpty()) send(producer, topic, "new", now);
                return !records.isEmpty();
            });
            return records.get(0).value();
        }
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String value, long time) throws Exception {
        Future<?> sent = producer.send(new ProducerRecord<>(topic, 0, time, null, value));
        sent.get();
    }
}
