import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Runs queries against Apache Kafka's StandardAuthorizer. Each input line is a JSON query set from
 * {@code test/support/authorizer/queries.ts}. Each output line has one digit per query: 1 for allowed, 0 for denied.
 */
public final class RunAuthorizer {
    private RunAuthorizer() {
    }

    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            out.println(decide(new ObjectMapper().readTree(line)));
        }
    }

    private static String decide(JsonNode set) throws Exception {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        Map<String, Object> configs = new HashMap<>();
        set.get("settings").properties().forEach(each -> configs.put(each.getKey(), each.getValue().asText()));
        authorizer.configure(configs);
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        Map<Uuid, StandardAcl> acls = new HashMap<>();
        for (JsonNode acl : set.get("acls")) {
            acls.put(Uuid.randomUuid(), new StandardAcl(
                ResourceType.fromCode((byte) acl.get("resourceType").asInt()),
                acl.get("resourceName").asText(),
                PatternType.fromCode((byte) acl.get("patternType").asInt()),
                acl.get("principal").asText(),
                acl.get("host").asText(),
                AclOperation.fromCode((byte) acl.get("operation").asInt()),
                AclPermissionType.fromCode((byte) acl.get("permissionType").asInt())));
        }
        authorizer.loadSnapshot(acls);
        authorizer.completeInitialLoad();
        StringBuilder decisions = new StringBuilder();
        for (JsonNode query : set.get("queries")) {
            decisions.append(authorize(authorizer, query) == AuthorizationResult.ALLOWED ? '1' : '0');
        }
        return decisions.toString();
    }

    private static AuthorizationResult authorize(StandardAuthorizer authorizer, JsonNode query) throws Exception {
        Client client = new Client(
            principal(query.get("principal").asText()),
            InetAddress.getByName(query.get("clientAddress").asText()));
        AclOperation operation = AclOperation.fromCode((byte) query.get("operation").asInt());
        ResourceType type = ResourceType.fromCode((byte) query.get("type").asInt());
        JsonNode name = query.get("name");
        if (name.isNull()) return authorizer.authorizeByResourceType(client, operation, type);
        ResourcePattern resource = new ResourcePattern(type, name.asText(), PatternType.LITERAL);
        return authorizer.authorize(client, List.of(new Action(operation, resource, 1, false, false))).get(0);
    }

    private record Client(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        @Override
        public String listenerName() {
            return "PLAINTEXT";
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.PLAINTEXT;
        }

        @Override
        public int requestType() {
            return 0;
        }

        @Override
        public int requestVersion() {
            return 0;
        }

        @Override
        public String clientId() {
            return "";
        }

        @Override
        public int correlationId() {
            return 0;
        }
    }

  static KafkaPrincipal principal(String text) {
    String[] parts = text.split(":", 2);
    return new KafkaPrincipal(parts[0], parts[1]);
  }
}
