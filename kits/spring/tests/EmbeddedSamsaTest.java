package samsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import samsa.Samsa;

/** Needs the packaged kit, and so runs inside the project {@code examples/spring-embedded-kafka}. */
class EmbeddedSamsaTest {
  @Test
  void aClusterHasItsPortsTopicsAndProperties() throws Exception {
    int port = freePort();
    EmbeddedKafkaBroker broker =
        new EmbeddedKafkaKraftBroker(2, 3, "a").kafkaPorts(0, port).brokerProperties(Map.of("message.max.bytes", "777"));
    broker.afterPropertiesSet();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.getBrokersAsString()))) {
      assertThat(broker.getBrokersAsString()).matches("localhost:\\d+,localhost:" + port);
      var partitions = admin.describeTopics(List.of("a")).allTopicNames().get().get("a").partitions();
      assertThat(partitions).hasSize(3).allMatch(partition -> partition.replicas().size() == 2);
      var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
      assertThat(admin.describeConfigs(List.of(node)).all().get().get(node).get("message.max.bytes").value())
          .isEqualTo("777");
      assertThat(broker.addTopicsWithResults("a").get("a"))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(TopicExistsException.class);
      assertThatThrownBy(() -> broker.addTopics(new NewTopic("b", 1, (short) 3))).hasMessageContaining("replication");
    } finally {
      broker.destroy();
    }
  }

  @Test
  void aSystemPropertySelectsTheProjectFile(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("p.yaml"), "seed: { topics: { a: { records: [{ value: x }] } } }");
    EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "a", "b");
    System.setProperty("samsa.embedded.project", file.toString());
    try {
      broker.afterPropertiesSet();
      assertThat(EmbeddedSamsa.of(broker).records("a")).hasSize(1);
      assertThat(EmbeddedSamsa.of(broker).records("b")).isEmpty();
    } finally {
      System.clearProperty("samsa.embedded.project");
      broker.destroy();
    }
  }

  @Test
  void aSystemPropertySelectsTheProfile() {
    EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "a");
    System.setProperty("samsa.embedded.profile", "strict");
    try {
      broker.afterPropertiesSet();
      assertThat(EmbeddedSamsa.of(broker).call("GET", "/health", null).get("profile")).isEqualTo("strict");
    } finally {
      System.clearProperty("samsa.embedded.profile");
      broker.destroy();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAINTEXT", "EXTERNAL"})
  void aListenerSetsThePort(String name) throws IOException {
    String port = "" + freePort();
    var properties = Map.of("listeners", name + "://localhost:" + port, "port", port);
    EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "a").brokerProperties(properties);
    broker.afterPropertiesSet();
    try {
      assertThat(broker.getBrokersAsString()).isEqualTo("localhost:" + port);
    } finally {
      broker.destroy();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WithContext.class, WithoutContext.class})
  void eachFailureIsReportedAndLeavesNoFaultOrSeed(Class<?> tests) {
    var printed = new ByteArrayOutputStream();
    PrintStream original = System.err;
    System.setErr(new PrintStream(printed, true));
    try {
      LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build());
    } finally {
      System.setErr(original);
    }
    for (String line : List.of("samsa report for", "seeded: 1 record", "odrers")) {
      assertThat(printed.toString().lines().filter(each -> each.contains(line))).as(printed.toString()).hasSize(2);
    }
  }

  @SpringJUnitConfig
  @EmbeddedKafka
  static class WithContext {
    @Configuration
    static class Empty {}

    @RepeatedTest(2)
    void fails(@Autowired Samsa samsa) {
      failAfterChanges(samsa);
    }
  }

  @EmbeddedKafka
  static class WithoutContext {
    private static Samsa samsa;

    @BeforeAll
    static void findHandle(EmbeddedKafkaBroker broker) {
      samsa = EmbeddedSamsa.of(broker);
    }

    @RepeatedTest(2)
    void fails() {
      failAfterChanges(samsa);
    }
  }

  private static void failAfterChanges(Samsa samsa) {
    assertThat((List<?>) samsa.call("GET", "/faults", null).get("faults")).isEmpty();
    samsa.seed("{\"topics\": {\"seeded\": {\"records\": [{\"value\": \"a\"}]}}}");
    samsa.fault("drop", Map.of("api", "Produce", "topic", "odrers"));
    throw new AssertionError("deliberate");
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
