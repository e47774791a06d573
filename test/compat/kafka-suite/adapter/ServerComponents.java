package adapter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.File;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** The components of Kafka's servers that tests use to set up and to wait, backed by samsa's files and responses. */
@SuppressWarnings("unchecked")
final class ServerComponents {
    private final Node node;

    ServerComponents(Node node) {
        this.node = node;
    }

    /** Returns the result of a getter of BrokerServer, ControllerServer or SharedServer. */
    Object get(String name) {
        return switch (name) {
            case "authorizerPlugin" -> authorizerPlugin();
            case "controller" -> controller();
            case "credentialProvider" -> credentialProvider();
            case "dataPlaneRequestProcessor" -> requestProcessor();
            case "groupCoordinator" -> groupCoordinator();
            case "lifecycleManager" -> lifecycleManager();
            case "loader" -> new Facade().on("lastAppliedOffset", args -> image().offset());
            case "logManager" -> logManager();
            case "metadataCache" -> node.metadata.cache();
            case "raftManager" -> raftManager();
            case "replicaManager" -> replicaManager();
            case "socketServer" -> socketServer();
            case "tokenCache" -> new Facade().on("tokens", args -> tokens());
            default -> new Facade();
        };
    }

    private MetadataImage image() {
        return node.metadata.image();
    }

    private Facade socketServer() {
        return new Facade()
                .on("boundPort", args -> node.ports.get(((ListenerName) args[0]).value()))
                .on("config", args -> node.config());
    }

    private Facade lifecycleManager() {
        return new Facade()
                .on("brokerEpoch", args -> image().cluster().broker(node.id()).epoch())
                .on("state", args -> node.brokerState())
                .on("initialUnfenceFuture", args -> completedFuture(null));
    }

    private Facade raftManager() {
        var log = new Facade().on("endOffset", args -> new LogOffsetMetadata(image().offset() + 1));
        var client = new Facade().on("leaderAndEpoch", args -> node.metadata.quorumLeader());
        return new Facade().on("raftLog", args -> log).on("client", args -> client);
    }

    private Facade requestProcessor() {
        return new Facade()
                .on("metadataCache", args -> node.metadata.cache())
                .on("authorizerPlugin", args -> authorizerPlugin())
                .on("brokerId", args -> node.id())
                .on("clusterId", args -> node.shared.clusterId())
                .on("isConsumerGroupProtocolEnabled", args -> isConsumerProtocolEnabled());
    }

    private boolean isConsumerProtocolEnabled() {
        return image().features().finalizedVersions().containsKey("group.version")
                && node.config()
                        .getList("group.coordinator.rebalance.protocols")
                        .contains("consumer");
    }

    private Facade groupCoordinator() {
        int partitions = node.config().getInt("offsets.topic.num.partitions");
        String segmentBytes =
                node.config().getInt("offsets.topic.segment.bytes").toString();
        var configs =
                Map.of("cleanup.policy", "compact", "compression.type", "producer", "segment.bytes", segmentBytes);
        return new Facade()
                .on("groupMetadataTopicConfigs", args -> Utils.mkProperties(configs))
                .on("partitionFor", args -> Utils.abs(args[0].hashCode()) % partitions);
    }

    private Facade controller() {
        return new Facade()
                .on("isActive", args -> !node.isShutdown() && isQuorumLeader())
                .on(
                        "curClaimEpoch",
                        args -> isQuorumLeader() ? node.metadata.quorumLeader().epoch() : -1)
                .on(
                        "findAllTopicIds",
                        args -> completedFuture(new HashMap<>(image().topics().topicNameToIdView())))
                .on("findTopicIds", args -> completedFuture(topicIds((Collection<String>) args[1])))
                .on("waitForReadyBrokers", args -> {
                    while (countUnfencedBrokers() < (int) args[0]) Thread.sleep(50);
                    return completedFuture(null);
                });
    }

    private boolean isQuorumLeader() {
        return node.metadata.quorumLeader().isLeader(node.id());
    }

    private long countUnfencedBrokers() {
        return image().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .count();
    }

    private Map<String, ResultOrError<Uuid>> topicIds(Collection<String> names) {
        var ids = new HashMap<String, ResultOrError<Uuid>>();
        for (String name : names)
            ids.put(name, ResultOrError.of(image().topics().getTopic(name).id()));
        return ids;
    }

    private Facade replicaManager() {
        return new Facade()
                .on("onlinePartition", args -> replica(args).partition())
                .on("getPartitionOrException", args -> replica(args).partition().orElseThrow())
                .on("getPartition", args -> replica(args).hostedPartition())
                .on("getLog", args -> replica(args).log())
                .on("localLog", args -> replica(args).log())
                .on("localLogOrException", args -> replica(args).log().orElseThrow())
                .on("logManager", args -> logManager())
                .on("metadataCache", args -> node.metadata.cache());
    }

    private Facade logManager() {
        var cleaner =
                new Facade().on("awaitCleaned", args -> replica(args).awaitCleaned((long) args[1], (long) args[2]));
        return new Facade()
                .on("cleaner", args -> cleaner)
                .on(
                        "liveLogDirs",
                        args -> node.config().logDirs().stream().map(File::new).toList())
                .on("getLog", args -> {
                    if ((boolean) args[1]) throw new NeedsInternals("LogManager.getLog of a future log");
                    return replica(args).log();
                });
    }

    private Replica replica(Object[] args) {
        return new Replica(node, (TopicPartition) args[0]);
    }

    private List<?> tokens() {
        return image().delegationTokens().tokens().values().stream()
                .map(DelegationTokenData::tokenInformation)
                .toList();
    }

    private CredentialProvider credentialProvider() {
        var mechanisms = List.of("SCRAM-SHA-256", "SCRAM-SHA-512");
        var provider = new CredentialProvider(mechanisms, new DelegationTokenCache(mechanisms));
        image().scram().mechanisms().forEach((mechanism, users) -> {
            users.forEach((user, data) -> provider.updateCredential(mechanism, user, data.toCredential()));
        });
        return provider;
    }

    private Optional<Plugin<Authorizer>> authorizerPlugin() {
        if (node.config().getString("authorizer.class.name").isEmpty()) return Optional.empty();
        Authorizer authorizer = new Facade()
                .on("acls", args -> acls((AclBindingFilter) args[0]))
                .on("createAcls", args -> createAcls((List<AclBinding>) args[1]))
                .on("deleteAcls", args -> deleteAcls((List<AclBindingFilter>) args[1]))
                .as(Authorizer.class);
        return Optional.of(Plugin.wrapInstance(authorizer, null, "authorizer.class.name"));
    }

    private List<AclBinding> acls(AclBindingFilter filter) {
        return image().acls().acls().values().stream()
                .map(acl -> acl.toBinding())
                .filter(filter::matches)
                .toList();
    }

    private List<?> createAcls(List<AclBinding> bindings) throws Exception {
        try (var admin = node.createAdmin()) {
            admin.createAcls(bindings).all().get();
        }
        return Collections.nCopies(bindings.size(), completedFuture(AclCreateResult.SUCCESS));
    }

    /** Returns the deleted ACLs, because the tests wait until each broker has dropped those. */
    private List<?> deleteAcls(List<AclBindingFilter> filters) throws Exception {
        var results = new ArrayList<CompletableFuture<AclDeleteResult>>();
        try (var admin = node.createAdmin()) {
            for (var filter : filters) {
                var deleted = admin.deleteAcls(List.of(filter)).all().get().stream()
                        .map(AclDeleteResult.AclBindingDeleteResult::new)
                        .toList();
                results.add(completedFuture(new AclDeleteResult(deleted)));
            }
        }
        return results;
    }
}
