import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.FeatureVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints a release's schemas, errors, features and settings as JSON. The argument is the jars' directory. */
public final class ReleaseFacts {
    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);

    public static void main(String[] args) throws Exception {
        Map<String, String> errors = new TreeMap<>();
        for (Errors error : Errors.values()) errors.put(error.name(), error.code() + "");
        System.out.println(JSON.writeValueAsString(Map.of(
            "schemas", schemas(Path.of(args[0])),
            "errors", errors,
            "features", features(),
            "settings", Map.of(
                "broker", settings(AbstractKafkaConfig.CONFIG_DEF.configKeys()),
                "topic", settings(LogConfig.configKeys()),
                "group", settings(GroupConfig.CONFIG_DEF.configKeys()),
                "client metrics", settings(ClientMetricsConfigs.configDef().configKeys())),
            "dynamic", DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS,
            "topicSynonyms", ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS)));
    }

    private static List<Object> schemas(Path directory) throws Exception {
        List<Object> schemas = new ArrayList<>();
        for (Path jar : Files.newDirectoryStream(directory, "kafka-*.jar")) {
            if (jar.getFileName().toString().startsWith("kafka-streams")) continue;
            try (JarFile file = new JarFile(jar.toFile())) {
                for (JarEntry entry : file.stream().toList()) {
                    if (entry.getName().endsWith(".json")) schemas.add(JSON.readTree(file.getInputStream(entry)));
                }
            }
        }
        return schemas;
    }

    /** Describes each production level. */
    private static Map<String, String> features() {
        Map<String, String> levels = new TreeMap<>();
        for (MetadataVersion version : MetadataVersion.VERSIONS) {
            if (version.isProduction()) levels.put("metadata.version=" + version.featureLevel(), version.version());
        }
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            for (FeatureVersion version : feature.featureVersions()) {
                if (version.featureLevel() == 0 || version.featureLevel() > feature.latestProduction()) continue;
                boolean isDefault = feature.defaultLevel(version.bootstrapMetadataVersion()) == version.featureLevel();
                Short needed = version.dependencies().get(MetadataVersion.FEATURE_NAME);
                levels.put(feature.featureName() + "=" + version.featureLevel(),
                    (isDefault ? "default from " + version.bootstrapMetadataVersion().version() : "never the default")
                        + (needed == null ? "" : ", needs " + MetadataVersion.fromFeatureLevel(needed).version()));
            }
        }
        return levels;
    }

    private static Map<String, Object> settings(Map<String, ConfigDef.ConfigKey> keys) {
        Map<String, Object> settings = new TreeMap<>();
        keys.forEach((name, key) -> settings.put(name, Map.of(
            "type", key.type,
            "default", key.hasDefault() ? "" + ConfigDef.convertToString(key.defaultValue, key.type) : "required",
            "importance", key.importance,
            "internal", key.internalConfig,
            "validator", "" + key.validator)));
        return settings;
    }
}
