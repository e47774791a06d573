package samsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import samsa.Samsa;

/** Tests the Java kit with Kafka's consumer, on which that kit does not depend. */
class OwnConsumerTest {
  private static final Duration POLL = Duration.ofMillis(100);

  @RegisterExtension final Samsa samsa = Samsa.isolated().topics("orders");

  @ParameterizedTest
  @CsvSource({"classic, latest, new", "classic, earliest, old new", "consumer, latest, new", "consumer, earliest, old new"})
  void theWaitPollsAndLosesNoRecord(String protocol, String offsetReset, String expected) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", samsa.bootstrapServers(),
            "group.id", "billing",
            "group.protocol", protocol,
            "auto.offset.reset", offsetReset);
    samsa.produce("orders", "old");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      assertThatThrownBy(() -> samsa.waitForAssignment("billing", Map.of("timeoutMs", 0)))
          .hasMessageContaining("consumer.poll(");
      var records = new ArrayList<>(samsa.waitForAssignment("billing", () -> consumer.poll(POLL)));
      samsa.produce("orders", "new");
      for (int i = 0; i < 100 && records.stream().noneMatch(each -> each.value().equals("new")); i++) {
        consumer.poll(POLL).forEach(records::add);
      }
      assertThat(records).extracting(ConsumerRecord::value).containsExactly(expected.split(" "));
      consumer.commitSync();
      samsa.waitForProcessed("billing");
    }
  }
}
