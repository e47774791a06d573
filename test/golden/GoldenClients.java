import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;
import org.apache.kafka.clients.consumer.internals.AbstractPartitionAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Prints the assignments and partitioning decisions of the Java clients, one case per line.
 *
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenClients.java assignments 400 2>/dev/null > test/golden/client-assignments.jsonl
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenClients.java sticky HOST:PORT 2>/dev/null > test/golden/sticky-runs.jsonl
 * (a broker with auto.create.topics.enable and num.partitions=1000, so that the same partition is seldom chosen twice)
 */
public class GoldenClients {
    static final Random RANDOM = new Random(480);

    public static void main(String[] args) throws Exception {
        if (args[0].equals("sticky")) sticky(args[1]);
        else for (int groups = Integer.parseInt(args[1]) / 4; groups > 0; groups--) group();
    }

    /** Prints four rebalances of a group whose members join and leave at random. */
    static void group() {
        AbstractPartitionAssignor assignor = switch (RANDOM.nextInt(4)) {
            case 0 -> new RangeAssignor();
            case 1 -> new RoundRobinAssignor();
            case 2 -> new StickyAssignor();
            default -> new CooperativeStickyAssignor();
        };
        Map<String, Integer> topics = new TreeMap<>();
        for (int i = RANDOM.nextInt(3); i >= 0; i--) topics.put("topic-" + RANDOM.nextInt(20), 1 + RANDOM.nextInt(12));
        Map<String, List<TopicPartition>> owned = new TreeMap<>();
        for (int generation = 1; generation <= 4; generation++) {
            List<String> members = new ArrayList<>(owned.keySet());
            Collections.shuffle(members, RANDOM);
            if (members.size() > 1) for (int i = RANDOM.nextInt(2); i > 0; i--) owned.remove(members.get(i));
            for (int i = RANDOM.nextInt(3); i > 0 || owned.isEmpty(); i--) owned.put("member-" + RANDOM.nextInt(1000), List.of());
            Map<String, Subscription> subscriptions = new TreeMap<>();
            for (var member : owned.entrySet()) {
                subscriptions.put(member.getKey(), subscription(assignor, new ArrayList<>(topics.keySet()), member.getValue(), generation));
            }
            Map<String, List<TopicPartition>> assigned = new TreeMap<>(assignor.assign(topics, subscriptions));
            System.out.println("{\"assignor\":\"" + assignor.name() + "\",\"topics\":"
                + topics.entrySet().stream().map(e -> "\"" + e.getKey() + "\":" + e.getValue()).collect(Collectors.joining(",", "{", "}"))
                + ",\"owned\":" + json(owned) + ",\"assigned\":" + json(assigned) + "}");
            owned = assigned;
        }
    }

    static Subscription subscription(AbstractPartitionAssignor assignor, List<String> topics, List<TopicPartition> owned, int generation) {
        if (!(assignor instanceof StickyAssignor)) return new Subscription(topics, null, owned, generation, Optional.empty());
        // StickyAssignor revokes all partitions before joining, and reports them in its user data.
        StickyAssignor member = new StickyAssignor();
        member.onAssignment(new Assignment(owned), new ConsumerGroupMetadata("group", generation, "", Optional.empty()));
        return new Subscription(topics, member.subscriptionUserData(Collections.emptySet()));
    }

    static String json(Map<String, List<TopicPartition>> assignment) {
        return assignment.entrySet().stream()
            .map(e -> "\"" + e.getKey() + "\":" + e.getValue().stream().map(tp -> "\"" + tp + "\"").collect(Collectors.joining(",", "[", "]")))
            .collect(Collectors.joining(",", "{", "}"));
    }

    /** Prints how many consecutive records without a key go to the same partition. */
    static void sticky(String bootstrap) throws Exception {
        for (int[] sizes : new int[][] {{16384, 100}, {16384, 10}, {16384, 1000}, {16384, 20000}, {1000, 100}, {1000, 333}, {50, 7}}) {
            Properties properties = new Properties();
            properties.put("bootstrap.servers", bootstrap);
            properties.put("batch.size", sizes[0]);
            properties.put("linger.ms", 60000);
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            int records = Math.max(30, Math.min(20000, sizes[0] * 10 / sizes[1]));
            try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
                for (int i = 0; i < records; i++) sent.add(producer.send(new ProducerRecord<>("sticky", null, 1700000000000L, null, new byte[sizes[1]])));
            }
            List<Integer> runs = new ArrayList<>();
            int last = -1;
            for (Future<RecordMetadata> each : sent) {
                int partition = each.get().partition();
                if (partition == last) runs.set(runs.size() - 1, runs.get(runs.size() - 1) + 1);
                else runs.add(1);
                last = partition;
            }
            System.out.println("{\"batchSize\":" + sizes[0] + ",\"valueSize\":" + sizes[1] + ",\"runs\":" + runs.toString().replace(" ", "") + "}");
        }
    }
}
