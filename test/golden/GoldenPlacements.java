import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;

/**
 * Prints Apache Kafka's replica placements, one topic per line. The placer's random generator
 * returns a constant, because the order of its calls depends on Java's hash table order.
 *
 * <p>java -cp "$KAFKA_HOME/*" test/golden/GoldenPlacements.java 200 2>/dev/null > test/golden/placements.jsonl
 */
public class GoldenPlacements {
    static final Random RANDOM = new Random(858);

    public static void main(String[] args) {
        for (int lines = Integer.parseInt(args[0]); lines > 0; lines--) System.out.println(placement());
    }

    static String placement() {
        List<UsableBroker> brokers = new ArrayList<>();
        int racks = RANDOM.nextInt(4);
        for (int id = 1 + RANDOM.nextInt(2); id <= 8; id += 1 + RANDOM.nextInt(3)) {
            Optional<String> rack = racks == 0 ? Optional.empty() : Optional.of("r" + RANDOM.nextInt(racks));
            brokers.add(new UsableBroker(id, rack, RANDOM.nextInt(5) == 0));
        }
        int fixedValue = RANDOM.nextInt(6);
        int partitions = 1 + RANDOM.nextInt(12);
        short factor = (short) (1 + RANDOM.nextInt(4));
        ClusterDescriber cluster = new ClusterDescriber() {
            @Override public Iterator<UsableBroker> usableBrokers() {
                return brokers.iterator();
            }

            @Override public Uuid defaultDir(int brokerId) {
                return new Uuid(brokerId, 7);
            }
        };
        Random fixedRandom = new Random() {
            @Override public int nextInt(int bound) {
                return fixedValue % bound;
            }
        };
        String result;
        try {
            result = new StripedReplicaPlacer(fixedRandom).place(new PlacementSpec(0, partitions, factor), cluster)
                .assignments().stream().map(PartitionAssignment::replicas).collect(Collectors.toList())
                .toString().replace(" ", "");
        } catch (InvalidReplicationFactorException e) {
            result = "\"" + e.getMessage() + "\"";
        }
        return "{\"brokers\":" + brokers.stream().map(GoldenPlacements::json).collect(Collectors.toList())
            + ",\"chance\":" + fixedValue + ",\"partitions\":" + partitions + ",\"factor\":" + factor
            + ",\"answer\":" + result + "}";
    }

    static String json(UsableBroker broker) {
        String rack = broker.rack().map(name -> "\"" + name + "\"").orElse("null");
        return "{\"id\":" + broker.id() + ",\"rack\":" + rack + ",\"fenced\":" + broker.fenced() + "}";
    }
}
