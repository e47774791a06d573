import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs the cases of cases.ts from standard input and prints each result as JSON. */
public final class Logins {
    private static final String MODULES = "org.apache.kafka.common.security.";

    /** Provides the token from the login module's options. */
    public static final class FixedTokenProvider implements AuthenticateCallbackHandler {
        private String token;

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = (String) entries.get(0).getOptions().get("token");
        }

        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof OAuthBearerTokenCallback tokenCallback) tokenCallback.token(new Token(token));
            }
        }

        @Override
        public void close() {}
    }

    private record Token(String value) implements OAuthBearerToken {
        @Override
        public java.util.Set<String> scope() {
            return java.util.Set.of();
        }

        @Override
        public long lifetimeMs() {
            return System.currentTimeMillis() + 3_600_000;
        }

        @Override
        public String principalName() {
            return "alice";
        }

        @Override
        public Long startTimeMs() {
            return null;
        }
    }

    private static String quoted(JsonNode text) {
        return '"' + text.asText().replace("\"", "\\\"") + '"';
    }

    private static Map<String, Object> config(JsonNode testCase) {
        JsonNode tls = testCase.path("tls");
        String mechanism = testCase.path("mechanism").asText();
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", testCase.get("bootstrap").asText());
        config.put("security.protocol", (mechanism.isEmpty() ? "" : "SASL_") + (tls.isMissingNode() ? "PLAINTEXT" : "SSL"));
        if (tls.has("authority")) {
            config.put("ssl.truststore.type", "PEM");
            config.put("ssl.truststore.location", tls.get("authority").asText());
        }
        if (tls.has("store")) {
            config.put("ssl.keystore.type", "PEM");
            config.put("ssl.keystore.location", tls.get("store").asText());
        }
        if (mechanism.isEmpty()) return config;
        config.put("sasl.mechanism", mechanism);
        if (mechanism.equals("OAUTHBEARER")) {
            config.put("sasl.jaas.config", MODULES + "oauthbearer.OAuthBearerLoginModule required token=" + quoted(testCase.get("token")) + ";");
            config.put("sasl.login.callback.handler.class", FixedTokenProvider.class);
        } else {
            String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            config.put("sasl.jaas.config", MODULES + module + " required username=" + quoted(testCase.get("username")) + " password=" + quoted(testCase.get("password")) + ";");
        }
        return config;
    }

    private static String write(JsonNode testCase) throws Exception {
        Map<String, Object> config = config(testCase);
        int timeoutMs = testCase.get("timeoutMs").asInt();
        config.put("max.block.ms", timeoutMs);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(testCase.get("topic").asText(), "java")).get(timeoutMs, TimeUnit.MILLISECONDS);
            return "written";
        }
    }

    private static String read(JsonNode testCase) {
        Map<String, Object> config = config(testCase);
        config.put("group.id", testCase.get("group").asText());
        config.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(testCase.get("topic").asText()));
            long deadline = System.nanoTime() + testCase.get("timeoutMs").asLong() * 1_000_000;
            while (System.nanoTime() < deadline) {
                if (!consumer.poll(Duration.ofMillis(100)).isEmpty()) return "read";
            }
            return "nothing";
        }
    }

    private static String runCase(JsonNode testCase) {
        try {
            return testCase.has("group") ? read(testCase) : write(testCase);
        } catch (Exception thrown) {
            Throwable error = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
            return error.getClass().getSimpleName() + ": " + error.getMessage();
        }
    }

    public static void main(String[] args) throws Exception {
        ObjectMapper json = new ObjectMapper();
        ExecutorService executor = Executors.newCachedThreadPool();
        Map<String, Future<String>> seen = new TreeMap<>();
        for (JsonNode testCase : json.readTree(System.in)) {
            seen.put(testCase.get("name").asText(), executor.submit(() -> runCase(testCase)));
        }
        Map<String, String> results = new TreeMap<>();
        for (var each : seen.entrySet()) results.put(each.getKey(), each.getValue().get());
        System.out.println(json.writeValueAsString(results));
        System.exit(0);
    }
}
