import com.fasterxml.jackson.databind.ObjectMapper;
import io.confluent.kafka.schemaregistry.ParsedSchema;
import io.confluent.kafka.schemaregistry.avro.AvroSchema;
import io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import io.confluent.kafka.schemaregistry.client.SchemaRegistryClient;
import io.confluent.kafka.schemaregistry.client.rest.entities.Config;
import io.confluent.kafka.schemaregistry.client.rest.entities.Metadata;
import io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import io.confluent.kafka.serializers.KafkaAvroDeserializer;
import io.confluent.kafka.serializers.KafkaAvroSerializer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs a scenario with Confluent's client and prints JSON: {@code Registry SCENARIO URL NAME [BOOTSTRAP COUNT]}. */
public final class Registry {
    private static final Path SCHEMAS = Path.of("test/compat/schema-registry/schemas/avro");

    private final String url;
    private final String name;
    private final SchemaRegistryClient registry;

    private Registry(String url, String name) {
        this.url = url;
        this.name = name;
        this.registry = client();
    }

    private SchemaRegistryClient client() {
        // Disable retries so that they cannot hide registry errors.
        return new CachedSchemaRegistryClient(url, 100, Map.of("max.retries", 0));
    }

    private static String text(String schema) throws Exception {
        return Files.readString(SCHEMAS.resolve(schema + ".avsc"));
    }

    /** Loads a schema with a reference to the Money schema's subject. */
    private static AvroSchema schema(String schema, String money) throws Exception {
        var references = List.of(new SchemaReference("shop.Money", money, 1));
        return new AvroSchema(text(schema), references, Map.of("shop.Money", text("money")), null);
    }

    /** Returns the HTTP status and error code if the call fails. */
    private static List<Integer> error(Callable<?> call) throws Exception {
        try {
            call.call();
            return null;
        } catch (RestClientException error) {
            return List.of(error.getStatus(), error.getErrorCode());
        }
    }

    private Object evolve() throws Exception {
        String money = name + "-money";
        String order = name + "-order";
        registry.register(money, new AvroSchema(text("money")));
        AvroSchema first = schema("order", money);
        int id = registry.register(order, first);
        AvroSchema noted = schema("order-with-note", money);
        AvroSchema broken = schema("order-that-breaks", money);
        Map<String, Object> seen = new LinkedHashMap<>();
        seen.put("found", List.of(client().getId(order, first) == id, client().getVersion(order, first)));
        seen.put("again", client().register(order, first) == id);
        seen.put("by_id", client().getSchemaById(id).equals(first));
        seen.put("references", client().getSchemaById(id).references().get(0).getName());
        seen.put("compatible", List.of(
                registry.testCompatibility(order, noted), registry.testCompatibility(order, broken)));
        seen.put("reasons", !registry.testCompatibilityVerbose(order, broken).isEmpty());
        seen.put("second", registry.register(order, noted) != id);
        seen.put("refused", error(() -> registry.register(order, broken)));
        seen.put("versions", registry.getAllVersions(order));
        seen.put("kept", error(() -> registry.deleteSchemaVersion(money, "1")));
        return seen;
    }

    private Object admin() throws Exception {
        String orders = name + "-orders";
        String users = name + "/users";
        Metadata team = new Metadata(null, Map.of("team", "blue"), null);
        // The schema must be unique, because identical schemas share an id.
        String text = "{\"type\":\"record\",\"name\":\"User\",\"doc\":\"" + name + "\",\"fields\":[]}";
        AvroSchema user = new AvroSchema(text).copy(team, null);
        registry.register(orders, new AvroSchema("\"long\""));
        var registered = registry.registerWithResponse(users, user, false);
        Map<String, Object> seen = new LinkedHashMap<>();
        seen.put("registered", registered.getGuid().equals(client().getGuid(users, user)));
        ParsedSchema byGuid = client().getSchemaByGuid(registered.getGuid(), null);
        seen.put("by_guid", byGuid.equals(user));
        seen.put("with_metadata", registry.getLatestWithMetadata(users, Map.of("team", "blue"), false).getVersion());
        seen.put("subjects", registry.getAllSubjectsByPrefix(name));
        seen.put("subjects_of_id", registry.getAllSubjectsById(registered.getId()));
        seen.put("versions_of_id", registry.getAllVersionsById(registered.getId()).size());
        seen.put("contexts", registry.getAllContexts().contains("."));
        seen.put("version", registry.getSchemaRegistryServerVersion().getVersion() != null);

        seen.put("default", registry.getCompatibility(null));
        seen.put("no_config", error(() -> registry.getCompatibility(orders)));
        seen.put("set", registry.updateCompatibility(orders, "FULL"));
        Config update = new Config("NONE");
        update.setCompatibilityGroup("major");
        registry.updateConfig(orders, update);
        Config config = registry.getConfig(orders);
        seen.put("config", List.of(config.getCompatibilityLevel(), config.getCompatibilityGroup()));
        registry.deleteConfig(orders);
        seen.put("config_gone", error(() -> registry.getConfig(orders)));
        seen.put("mode", registry.getMode());
        seen.put("read_only", registry.setMode("READONLY", orders));
        seen.put("read_only_error", error(() -> registry.register(orders, new AvroSchema("\"int\""))));
        registry.deleteMode(orders);

        seen.put("too_early", error(() -> registry.deleteSchemaVersion(orders, "1", true)));
        seen.put("deleted", registry.deleteSchemaVersion(orders, "1"));
        seen.put("with_deleted", registry.getAllVersions(orders, true));
        seen.put("hard_deleted", registry.deleteSchemaVersion(orders, "1", true));
        seen.put("subject_deleted", registry.deleteSubject(users));
        seen.put("gone", registry.deleteSubject(users, true));
        seen.put("unknown", List.of(
                error(() -> client().getLatestSchemaMetadata(users)),
                error(() -> client().getSchemaById(999_999))));
        return seen;
    }

    private Map<String, Object> settings(String bootstrap) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("schema.registry.url", url);
        settings.put("key.serializer", StringSerializer.class);
        settings.put("value.serializer", KafkaAvroSerializer.class);
        settings.put("key.deserializer", StringDeserializer.class);
        settings.put("value.deserializer", KafkaAvroDeserializer.class);
        return settings;
    }

    private Object write(String bootstrap) throws Exception {
        var order = ((AvroSchema) schema("order", name + "-money.avro")).rawSchema();
        var total = new GenericRecordBuilder(order.getField("total").schema())
                .set("currency", "EUR")
                .set("cents", 4200L)
                .build();
        var value = new GenericRecordBuilder(order).set("id", "java").set("total", total).build();
        try (var producer = new KafkaProducer<String, Object>(settings(bootstrap))) {
            producer.send(new ProducerRecord<>(name + "-avro", value)).get();
        }
        return Map.of("left", 0);
    }

    private Object read(String bootstrap, int count) {
        List<Object> seen = new ArrayList<>();
        try (var consumer = new KafkaConsumer<String, GenericRecord>(settings(bootstrap))) {
            var partitions = List.of(new TopicPartition(name + "-avro", 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (seen.size() < count) {
                for (var message : consumer.poll(Duration.ofSeconds(1))) {
                    var total = (GenericRecord) message.value().get("total");
                    var money = Map.of("currency", total.get("currency").toString(), "cents", total.get("cents"));
                    seen.add(Map.of("id", message.value().get("id").toString(), "total", money));
                }
            }
        }
        return Map.of("avro", seen);
    }

    public static void main(String[] args) throws Exception {
        var user = new Registry(args[1], args[2]);
        Object seen = switch (args[0]) {
            case "evolve" -> user.evolve();
            case "admin" -> user.admin();
            case "write" -> user.write(args[3]);
            default -> user.read(args[3], Integer.parseInt(args[4]));
        };
        System.out.println(new ObjectMapper().writeValueAsString(seen));
        System.exit(0);
    }
}
