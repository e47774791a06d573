import java.util.Map;
import java.util.function.Supplier;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Start IMAGE KIND: starts the image, prints where clients find the broker, and stops it at the end of the input. */
public class Start {
    public static void main(String[] args) throws Exception {
        DockerImageName image = DockerImageName.parse(args[0]);
        DockerImageName apache = image.asCompatibleSubstituteFor("apache/kafka");
        DockerImageName confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
        Map<String, Supplier<GenericContainer<?>>> kinds = Map.of(
            "apache", () -> new KafkaContainer(apache),
            "sasl", () -> withLogins(new KafkaContainer(apache)),
            "sasl-old", () -> withLogins(new org.testcontainers.containers.KafkaContainer(confluent)),
            "confluent", () -> new ConfluentKafkaContainer(confluent),
            "old", () -> new org.testcontainers.containers.KafkaContainer(confluent),
            "old-kraft", () -> new org.testcontainers.containers.KafkaContainer(confluent).withKraft());
        try (GenericContainer<?> container = kinds.get(args[1]).get()) {
            container.start();
            Object servers = container.getClass().getMethod("getBootstrapServers").invoke(container);
            System.out.println("ready " + servers.toString().replace("PLAINTEXT://", ""));
            System.in.readAllBytes();
        }
    }

    /** Enables SASL on the client listener only. */
    static GenericContainer<?> withLogins(GenericContainer<?> container) {
        return container
            .withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                "PLAINTEXT:SASL_PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT")
            .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_SASL_ENABLED_MECHANISMS", "PLAIN")
            .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG",
                "org.apache.kafka.common.security.plain.PlainLoginModule required "
                    + "username=\"admin\" password=\"admin-secret\" user_alice=\"secret\";");
    }
}
