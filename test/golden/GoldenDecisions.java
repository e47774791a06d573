package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestDataJsonConverter;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseDataJsonConverter;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.MetadataJsonConverters;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpointCollection;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.timeline.SnapshotRegistry;

/**
 * Prints how Apache Kafka's controller handles reassignments, one per line, with the metadata
 * records before and after. Brokers 1 to 3 and 6 are active, 4 is fenced and 5 is shutting down.
 *
 * <p>javac -cp "$KAFKA_HOME/*" -d /tmp/golden test/golden/GoldenDecisions.java
 * <p>java -cp "/tmp/golden:$KAFKA_HOME/*" org.apache.kafka.controller.GoldenDecisions 200 2>/dev/null > test/golden/decisions.jsonl
 */
public class GoldenDecisions {
    static final Random RANDOM = new Random(455);
    static final int BROKERS = 6;
    static final SnapshotRegistry REGISTRY = new SnapshotRegistry(new org.apache.kafka.common.utils.LogContext());
    static final FeatureControlManager FEATURES = new FeatureControlManager.Builder()
        .setSnapshotRegistry(REGISTRY)
        .setQuorumFeatures(new QuorumFeatures(0, QuorumFeatures.defaultSupportedFeatureMap(true), List.of(0)))
        .build();
    static final ClusterControlManager CLUSTER = new ClusterControlManager.Builder()
        .setSnapshotRegistry(REGISTRY)
        .setReplicaPlacer(new StripedReplicaPlacer(RANDOM))
        .setFeatureControlManager(FEATURES)
        .setBrokerShutdownHandler((id, clean, records) -> { })
        .build();
    static final ConfigurationControlManager CONFIGS = new ConfigurationControlManager.Builder()
        .setSnapshotRegistry(REGISTRY)
        .setKafkaConfigSchema(KafkaRaftServer.configSchema())
        .setFeatureControl(FEATURES)
        .build();
    static final ReplicationControlManager TOPICS = new ReplicationControlManager.Builder()
        .setSnapshotRegistry(REGISTRY)
        .setConfigurationControl(CONFIGS)
        .setClusterControl(CLUSTER)
        .setFeatureControl(FEATURES)
        .build();

    public static void main(String[] args) {
        feature(new ArrayNode(JsonNodeFactory.instance), MetadataVersion.FEATURE_NAME, MetadataVersion.IBP_4_3_IV0.featureLevel());
        CLUSTER.activate();
        ArrayNode brokers = JsonNodeFactory.instance.arrayNode();
        for (int id = 1; id <= BROKERS; id++) register(brokers, id);
        System.out.println(JsonNodeFactory.instance.objectNode().set("before", brokers));
        for (int line = 1; line <= Integer.parseInt(args[0]); line++) System.out.println(reassignment(line));
    }

    static void register(ArrayNode records, int id) {
        RegisterBrokerRecord record = new RegisterBrokerRecord()
            .setBrokerId(id).setBrokerEpoch(100 + id).setIncarnationId(new Uuid(id, 1))
            .setEndPoints(new BrokerEndpointCollection(List.of(
                new BrokerEndpoint().setName("PLAINTEXT").setHost("localhost").setPort(9092 + id)).iterator()))
            .setFenced(id == 4).setInControlledShutdown(id == 5)
            .setLogDirs(id == 6 ? List.of(new Uuid(id, 7), new Uuid(id, 8)) : List.of(new Uuid(id, 7)));
        CLUSTER.replay(record, 100 + id);
        records.add(json(record, 3));
    }

    static void feature(ArrayNode records, String name, int level) {
        FeatureLevelRecord record = new FeatureLevelRecord().setName(name).setFeatureLevel((short) level);
        FEATURES.replay(record);
        records.add(json(record, 0));
    }

    static void config(ArrayNode records, String topic, String name, Object value) {
        ConfigRecord record = new ConfigRecord().setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic).setName(name).setValue(value.toString());
        CONFIGS.replay(record);
        records.add(json(record, 0));
    }

    static ObjectNode reassignment(int line) {
        ArrayNode before = JsonNodeFactory.instance.arrayNode();
        boolean elr = RANDOM.nextBoolean();
        feature(before, "eligible.leader.replicas.version", elr ? 1 : 0);
        Uuid topicId = new Uuid(455, line);
        TopicRecord topic = new TopicRecord().setName("t" + line).setTopicId(topicId);
        TOPICS.replay(topic);
        before.add(json(topic, 0));
        config(before, topic.name(), "min.insync.replicas", 1 + RANDOM.nextInt(3));
        config(before, topic.name(), "unclean.leader.election.enable", RANDOM.nextInt(3) == 0);
        PartitionRecord partition = partition(topicId, elr);
        TOPICS.replay(partition);
        before.add(json(partition, 2));

        ReassignablePartition target = new ReassignablePartition().setReplicas(target(partition.replicas()))
            .setPartitionIndex(RANDOM.nextInt(30) == 0 ? 1 : 0);
        AlterPartitionReassignmentsRequestData request = new AlterPartitionReassignmentsRequestData()
            .setAllowReplicationFactorChange(RANDOM.nextInt(4) > 0)
            .setTopics(List.of(new ReassignableTopic().setPartitions(List.of(target))
                .setName(RANDOM.nextInt(30) == 0 ? "none" : topic.name())));
        var result = TOPICS.alterPartitionReassignments(request);
        ArrayNode after = JsonNodeFactory.instance.arrayNode();
        for (ApiMessageAndVersion record : result.records()) after.add(json(record.message(), record.version()));
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.set("before", before);
        node.set("request", AlterPartitionReassignmentsRequestDataJsonConverter.write(request, (short) 1));
        node.set("response", AlterPartitionReassignmentsResponseDataJsonConverter.write(result.response(), (short) 1));
        node.set("after", after);
        return node;
    }

    /**
     * Returns a random partition, possibly being reassigned, with only active brokers in its ISR.
     */
    static PartitionRecord partition(Uuid topicId, boolean elr) {
        List<Integer> replicas = randomBrokers(1 + RANDOM.nextInt(4));
        boolean isReassigning = replicas.size() > 1 && RANDOM.nextBoolean();
        List<Integer> adding = isReassigning ? randomSubset(replicas, 2) : List.of();
        List<Integer> removing = isReassigning ? randomSubset(without(replicas, adding), 2) : List.of();
        List<Integer> isr = randomSubset(without(replicas, List.of(4, 5)), 1 + RANDOM.nextInt(2));
        List<Integer> eligible = elr && isr.size() < 2 ? randomSubset(without(replicas, isr), 2) : List.of();
        int leader = isr.isEmpty() ? -1 : isr.get(RANDOM.nextInt(isr.size()));
        return new PartitionRecord().setTopicId(topicId).setPartitionId(0).setReplicas(replicas)
            .setDirectories(replicas.stream().map(id -> new Uuid(id, 7)).collect(Collectors.toList()))
            .setAddingReplicas(adding).setRemovingReplicas(removing)
            .setIsr(isr).setLeader(leader).setLeaderEpoch(5).setPartitionEpoch(9)
            .setEligibleLeaderReplicas(eligible.isEmpty() ? null : eligible)
            .setLastKnownElr(elr && leader == -1 ? List.of(replicas.get(0)) : null);
    }

    static List<Integer> target(List<Integer> replicas) {
        switch (RANDOM.nextInt(20)) {
            case 0: return List.of();
            case 1: return List.of(1, 9);
            case 2: return List.of(2, 3, 2);
            case 3: case 4: case 5: case 6: return null;
            case 7: case 8: case 9: {
                List<Integer> others = new ArrayList<>(replicas);
                Collections.shuffle(others, RANDOM);
                return others.subList(0, 1 + RANDOM.nextInt(others.size()));
            }
            default: return randomBrokers(1 + RANDOM.nextInt(4));
        }
    }

    static List<Integer> randomBrokers(int count) {
        List<Integer> ids = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6));
        Collections.shuffle(ids, RANDOM);
        return ids.subList(0, count);
    }

    static List<Integer> randomSubset(List<Integer> ids, int oneIn) {
        return ids.stream().filter(id -> RANDOM.nextInt(oneIn) == 0).collect(Collectors.toList());
    }

    static List<Integer> without(List<Integer> ids, List<Integer> others) {
        return ids.stream().filter(id -> !others.contains(id)).collect(Collectors.toList());
    }

    static JsonNode json(ApiMessage record, int version) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("type", record.getClass().getSimpleName()).put("version", version);
        node.set("data", MetadataJsonConverters.writeJson(record, (short) version));
        return node;
    }
}
