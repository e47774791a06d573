import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestDataJsonConverter;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseDataJsonConverter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValueJsonConverter;
import org.apache.kafka.coordinator.group.streams.StreamsTopology;
import org.apache.kafka.coordinator.group.streams.assignor.AssignmentConfigsImpl;
import org.apache.kafka.coordinator.group.streams.assignor.MemberMetadataAndStateImpl;
import org.apache.kafka.coordinator.group.streams.assignor.GroupSpecImpl;
import org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.apache.kafka.coordinator.group.streams.topics.ConfiguredTopology;
import org.apache.kafka.coordinator.group.streams.topics.InternalTopicManager;
import org.slf4j.helpers.NOPLogger;

/** Prints Apache Kafka's configured topology or task assignment for each JSON input line. */
public final class StreamsReference {
    private static final ObjectMapper JSON = new ObjectMapper();

    private StreamsReference() {
    }

    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(System.out, false, "UTF-8");
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode input = JSON.readTree(line);
            out.println(input.has("topology") ? configure(input) : assign(input));
        }
        out.flush();
    }

    private static ObjectNode configure(JsonNode input) {
        ObjectNode result = JSON.createObjectNode();
        ConfiguredTopology configured;
        try {
            StreamsTopology topology = StreamsTopology.fromRecord(
                StreamsGroupTopologyValueJsonConverter.read(input.get("topology"), (short) 0));
            configured = InternalTopicManager.configureTopics(
                NOPLogger.NOP_LOGGER, "group", "member", 0, topology, new Topics(input.get("topics")), Time.SYSTEM);
        } catch (RuntimeException e) {
            Errors error = Errors.forException(e);
            result.put("errorCode", error.code());
            result.put("message", error == Errors.UNKNOWN_SERVER_ERROR ? null : e.getMessage());
            return result;
        }
        configured.topicConfigurationException().ifPresent(problem -> {
            result.put("statusCode", problem.status().code());
            result.put("statusDetail", problem.getMessage());
        });
        CreateTopicsRequestData toCreate = new CreateTopicsRequestData();
        configured.internalTopicsToBeCreated().values().forEach(topic -> toCreate.topics().add(topic));
        result.set("missing", CreateTopicsRequestDataJsonConverter.write(toCreate, (short) 7).get("topics"));
        configured.subtopologies().ifPresent(subtopologies -> {
            ObjectNode tasks = result.putObject("tasks");
            subtopologies.forEach((id, subtopology) -> tasks.put(id, subtopology.numberOfTasks()));
            StreamsGroupDescribeResponseData described = new StreamsGroupDescribeResponseData();
            described.groups().add(new StreamsGroupDescribeResponseData.DescribedGroup()
                .setTopology(configured.asStreamsGroupDescribeTopology()));
            result.set("described", StreamsGroupDescribeResponseDataJsonConverter.write(described, (short) 0)
                .get("groups").get(0).get("topology"));
        });
        return result;
    }

    private static ObjectNode assign(JsonNode input) {
        Map<String, MemberMetadataAndStateImpl> members = new HashMap<>();
        input.get("members").forEach(member -> members.put(member.get("memberId").asText(), new MemberMetadataAndStateImpl(
            Optional.empty(), Optional.empty(), member.get("processId").asText(), Map.of(),
            tasks(member.get("activeTasks")), tasks(member.get("standbyTasks")), Map.of(),
            offsets(member.path("offsets")), Map.of())));
        var configs = new AssignmentConfigsImpl(input.get("numStandbyReplicas").asInt(), List.of());
        ObjectNode result = JSON.createObjectNode();
        var assignment = new StickyTaskAssignor()
            .assign(new GroupSpecImpl(members, configs), new Topology(input.get("subtopologies")));
        new TreeMap<>(assignment.members()).forEach((memberId, tasks) -> {
            ObjectNode member = result.putObject(memberId);
            member.set("activeTasks", written(tasks.activeTasks()));
            member.set("standbyTasks", written(tasks.standbyTasks()));
            member.set("warmupTasks", JSON.createObjectNode());
        });
        return result;
    }

    private static Map<String, Set<Integer>> tasks(JsonNode tasks) {
        Map<String, Set<Integer>> read = new HashMap<>();
        tasks.fields().forEachRemaining(entry -> {
            Set<Integer> partitions = new HashSet<>();
            entry.getValue().forEach(partition -> partitions.add(partition.asInt()));
            read.put(entry.getKey(), partitions);
        });
        return read;
    }

    private static Map<String, Map<Integer, Long>> offsets(JsonNode offsets) {
        Map<String, Map<Integer, Long>> read = new HashMap<>();
        offsets.forEach(each -> read.computeIfAbsent(each.get(0).asText(), id -> new HashMap<>())
            .put(each.get(1).asInt(), each.get(2).asLong()));
        return read;
    }

    private static ObjectNode written(Map<String, Set<Integer>> tasks) {
        ObjectNode written = JSON.createObjectNode();
        new TreeMap<>(tasks).forEach((subtopologyId, partitions) -> {
            ArrayNode array = written.putArray(subtopologyId);
            new TreeSet<>(partitions).forEach(array::add);
        });
        return written;
    }

    /** The subtopologies by id: how many tasks each has, and whether it keeps state. */
    private record Topology(JsonNode byId) implements TopologyDescriber {
        @Override
        public List<String> subtopologies() {
            List<String> ids = new ArrayList<>();
            byId.fieldNames().forEachRemaining(ids::add);
            return ids.stream().sorted().toList();
        }

        @Override
        public int maxNumInputPartitions(String subtopologyId) {
            return byId.get(subtopologyId).get("taskCount").asInt();
        }

        @Override
        public boolean isStateful(String subtopologyId) {
            return byId.get(subtopologyId).get("isStateful").asBoolean();
        }
    }

    /** Topics by name, with their number of partitions. */
    private record Topics(JsonNode byName) implements CoordinatorMetadataImage {
        @Override
        public Optional<TopicMetadata> topicMetadata(String name) {
            return Optional.ofNullable(byName.get(name)).map(partitions -> new Topic(name, partitions.asInt()));
        }

        @Override
        public Set<Uuid> topicIds() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<String> topicNames() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(Uuid topicId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CoordinatorMetadataDelta emptyDelta() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public boolean isEmpty() {
            return false;
        }
    }

    private record Topic(String name, int partitionCount) implements CoordinatorMetadataImage.TopicMetadata {
        @Override
        public Uuid id() {
            return Uuid.ONE_UUID;
        }

        @Override
        public List<String> partitionRacks(int partition) {
            return List.of();
        }
    }
}
