package shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.test.context.EmbeddedKafka;
import samsa.Message;
import samsa.Samsa;

/** Shares the context and the broker of {@link BillingTest}, and injects samsa's handle. */
@SpringBootTest
@EmbeddedKafka(topics = "payments")
class BillingFaultsTest {
  @Autowired Samsa samsa;

  @BeforeEach
  void deleteRecords() {
    samsa.waitForAssignment("billing");
    samsa.reset(); // keeps the topics and the running listener
  }

  /** The producer retries the first error, and Spring redelivers the order after the second. */
  @ParameterizedTest
  @ValueSource(strings = {"NOT_LEADER_OR_FOLLOWER", "INVALID_RECORD"})
  void anOrderIsPaidOnceDespite(String error) {
    var fault = samsa.fault("error", Map.of("api", "Produce", "topic", "payments", "error", error, "times", 2));
    samsa.produce("orders", "tea");
    samsa.waitForProcessed("billing", "orders");
    assertThat(fault.hits()).isEqualTo(2);
    assertThat(samsa.records("payments")).extracting(Message::value).containsExactly("paid tea");
  }
}
