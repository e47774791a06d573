package samsa.spring;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.List;

/**
 * Replaces the embedded broker classes of spring-kafka-test.
 *
 * <p>Spring instantiates these classes directly and has no extension point for another broker. Their
 * replacements are therefore defined before the class loader reads the originals. Unlike shadowing, this
 * does not depend on the order of the class path.
 */
final class BrokerClasses {
  private static final String ENABLED = "samsa.embedded.enabled";
  private static final String PACKAGE = "/org/springframework/kafka/test/";
  /** The release script moves the replacements here, where the class loader does not find them. */
  private static final String REPLACEMENTS = "/META-INF/samsa";
  private static final List<String> FILES =
      List.of("EmbeddedKafkaKraftBroker.class", "EmbeddedKafkaZKBroker.class");

  private static Boolean replaced;

  private BrokerClasses() {}

  /** Replaces the classes on the first call, and returns whether embedded brokers run on samsa. */
  static synchronized boolean replace() {
    if (replaced != null) return replaced;
    String enabled = System.getProperty(ENABLED, "true");
    if (!enabled.equals("true") && !enabled.equals("false")) {
      throw new IllegalStateException(ENABLED + " must be true or false, got " + enabled);
    }
    List<String> present =
        FILES.stream().filter(file -> BrokerClasses.class.getResource(PACKAGE + file) != null).toList();
    boolean isWanted = enabled.equals("true") && !present.isEmpty();
    if (isWanted) present.forEach(BrokerClasses::define);
    else if (enabled.equals("true")) warnIfUnsupported();
    replaced = isWanted;
    return replaced;
  }

  /** Before spring-kafka 3.1, the embedded broker was one class, which has no replacement. */
  private static void warnIfUnsupported() {
    if (BrokerClasses.class.getResource(PACKAGE + "EmbeddedKafkaBroker.class") == null) return;
    System.err.println(
        "samsa warning: This version of spring-kafka-test is unsupported, so @EmbeddedKafka runs Apache Kafka. "
            + "Use spring-kafka 3.3 or 4.x, or set -D" + ENABLED + "=false");
  }

  private static void define(String file) {
    try (InputStream content = BrokerClasses.class.getResourceAsStream(REPLACEMENTS + PACKAGE + file)) {
      Class<?> neighbor = Class.forName("org.springframework.kafka.test.EmbeddedKafkaBroker");
      MethodHandles.privateLookupIn(neighbor, MethodHandles.lookup()).defineClass(content.readAllBytes());
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      throw new IllegalStateException(
          "Cannot replace Spring's " + file + " with samsa, probably because it is already loaded. Run the "
              + "tests on the JUnit Platform (for JUnit 4, add junit-vintage-engine), or set -D" + ENABLED
              + "=false to use Apache Kafka",
          e);
    }
  }
}
