import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecordJsonConverter;
import org.apache.kafka.controller.PartitionChangeBuilder;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Prints the partition changes that Apache Kafka's controller computes for elections, ISR changes
 * and completed reassignments. Each line starts from an independent random state.
 *
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenPartitions.java 300 2>/dev/null > test/golden/partition-changes.jsonl
 */
public class GoldenPartitions {
    static final Random RANDOM = new Random(966);
    static final Uuid TOPIC = new Uuid(1, 2);
    static final MetadataVersion[] VERSIONS = {
        MetadataVersion.IBP_3_5_IV2, MetadataVersion.IBP_3_6_IV2, MetadataVersion.IBP_3_9_IV0,
        MetadataVersion.IBP_4_0_IV3, MetadataVersion.IBP_4_3_IV0, MetadataVersion.IBP_4_3_IV0,
    };

    public static void main(String[] args) {
        for (int lines = Integer.parseInt(args[0]); lines > 0; lines--) System.out.println(change());
    }

    static String change() {
        MetadataVersion version = VERSIONS[RANDOM.nextInt(VERSIONS.length)];
        boolean elr = version.isElrSupported() && RANDOM.nextInt(3) > 0;
        List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3, 4, 5));
        Collections.shuffle(replicas, RANDOM);
        replicas = replicas.subList(0, 1 + RANDOM.nextInt(5));
        boolean isReassigning = replicas.size() > 1 && RANDOM.nextInt(2) == 0;
        List<Integer> removing = isReassigning ? randomSubset(replicas, 3) : List.of();
        List<Integer> adding = isReassigning ? randomSubset(without(replicas, removing), 3) : List.of();
        List<Integer> isr = randomSubset(replicas, 2);
        List<Integer> eligible = elr ? randomSubset(without(replicas, isr), 2) : List.of();
        boolean hasLeader = !isr.isEmpty() && RANDOM.nextInt(4) > 0;
        int leader = hasLeader ? isr.get(RANDOM.nextInt(isr.size())) : -1;
        List<Integer> lastKnown = elr && (!hasLeader || RANDOM.nextInt(4) == 0) ? List.of(replicas.get(0)) : List.of();
        LeaderRecoveryState recovery = LeaderRecoveryState.of((byte) (RANDOM.nextInt(4) == 0 ? 1 : 0));
        PartitionRegistration partition = new PartitionRegistration.Builder()
            .setReplicas(ints(replicas))
            .setDirectories(replicas.stream().map(id -> new Uuid(id, 7)).toArray(Uuid[]::new))
            .setRemovingReplicas(ints(removing)).setAddingReplicas(ints(adding))
            .setIsr(ints(isr)).setElr(ints(eligible)).setLastKnownElr(ints(lastKnown))
            .setLeader(leader).setLeaderRecoveryState(recovery).setLeaderEpoch(5).setPartitionEpoch(9)
            .build();

        Set<Integer> acceptable = new TreeSet<>(RANDOM.nextInt(3) == 0 ? replicas : randomSubset(replicas, 2));
        List<Integer> targetIsr = randomSubset(RANDOM.nextInt(3) == 0 ? isr : replicas, 1 + RANDOM.nextInt(3));
        List<Integer> lost = randomSubset(replicas, 4);
        PartitionChangeBuilder.Election election = PartitionChangeBuilder.Election.values()[RANDOM.nextInt(3)];
        int minIsr = 1 + RANDOM.nextInt(3);
        Optional<ApiMessageAndVersion> record = new PartitionChangeBuilder(
                partition, TOPIC, 0, acceptable::contains, version, minIsr, elr)
            .setTargetIsr(targetIsr)
            .setUncleanShutdownReplicas(lost)
            .setElection(election)
            .setDefaultDirProvider(id -> new Uuid(id, 8))
            .build();
        return "{\"level\":" + version.featureLevel()
            + ",\"partition\":{\"replicas\":" + json(replicas) + ",\"directories\":" + directories(partition)
            + ",\"removingReplicas\":" + json(removing) + ",\"addingReplicas\":" + json(adding)
            + ",\"isr\":" + json(isr) + ",\"elr\":" + json(eligible) + ",\"lastKnownElr\":" + json(lastKnown)
            + ",\"leader\":" + leader + ",\"leaderRecoveryState\":" + recovery.value()
            + ",\"leaderEpoch\":5,\"partitionEpoch\":9}"
            + ",\"isr\":" + json(targetIsr) + ",\"acceptable\":" + json(List.copyOf(acceptable))
            + ",\"uncleanShutdown\":" + json(lost) + ",\"election\":\"" + election + "\""
            + ",\"elrEnabled\":" + elr + ",\"minIsr\":" + minIsr
            + ",\"record\":" + record.map(GoldenPartitions::json).orElse("null") + "}";
    }

    static List<Integer> randomSubset(List<Integer> ids, int oneIn) {
        return ids.stream().filter(id -> RANDOM.nextInt(oneIn) == 0).collect(Collectors.toList());
    }

    static List<Integer> without(List<Integer> ids, List<Integer> others) {
        return ids.stream().filter(id -> !others.contains(id)).collect(Collectors.toList());
    }

    static int[] ints(List<Integer> ids) {
        return ids.stream().mapToInt(Integer::intValue).toArray();
    }

    static String json(List<Integer> ids) {
        return ids.toString().replace(" ", "");
    }

    static String directories(PartitionRegistration partition) {
        return IntStream.range(0, partition.directories.length)
            .mapToObj(i -> "\"" + partition.directories[i] + "\"").collect(Collectors.joining(",", "[", "]"));
    }

    static String json(ApiMessageAndVersion record) {
        return PartitionChangeRecordJsonConverter
            .write((PartitionChangeRecord) record.message(), record.version(), false).toString();
    }
}
