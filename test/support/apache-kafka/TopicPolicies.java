import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * Enforces the rules of test/oracle/scripts/topic-rules.ts in Apache Kafka. The messages are samsa's;
 * Kafka decides when a policy is called, with which values, and what the response contains.
 */
public class TopicPolicies implements CreateTopicPolicy, AlterConfigPolicy {
    private String source;

    /** Lets -javaagent add this class to the class path. */
    public static void premain(String arguments) {}

    @Override
    public void configure(Map<String, ?> settings) {
        source = (String) settings.get("samsa.topic.rules");
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata request) {
        var assignments = request.replicasAssignments();
        int partitions = assignments == null ? request.numPartitions() : assignments.size();
        int replicas = assignments == null ? request.replicationFactor() : assignments.get(0).size();
        if (source.equals("confluent-cloud")) {
            require(replicas == 3, "replicationFactors", "replication factor must be 3, not " + replicas);
            return;
        }
        require(request.topic().matches("shop-.+"), "names", "name must match shop-.+");
        require(partitions <= 2, "partitions", "partition count must be at most 2, not " + partitions);
        request.configs().forEach(this::validateConfig);
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata request) {
        if (request.resource().type() == ConfigResource.Type.TOPIC) request.configs().forEach(this::validateConfig);
    }

    private void validateConfig(String name, String value) {
        if (value == null) return;
        require(!name.equals("compression.type"), "forbiddenConfigs", "config " + name + " cannot be set");
        if (name.equals("segment.ms")) {
            boolean isAllowed = Long.parseLong(value.trim()) >= 1000;
            require(isAllowed, "configs." + name, "config segment.ms must be at least 1000, not " + value);
        }
        if (name.equals("cleanup.policy")) {
            require(value.equals("delete"), "configs." + name, "config cleanup.policy must be delete, not " + value);
        }
    }

    private void require(boolean isAllowed, String rule, String reason) {
        if (!isAllowed) throw new PolicyViolationException("Topic " + reason + " (rule " + rule + " in " + source + ")");
    }

    @Override
    public void close() {}
}
