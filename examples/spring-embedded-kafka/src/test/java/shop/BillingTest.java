package shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** An ordinary Spring test. It does not mention samsa, and also runs on Apache Kafka. */
@SpringBootTest
@EmbeddedKafka(topics = "payments")
class BillingTest {
  @Autowired EmbeddedKafkaBroker broker;
  @Autowired KafkaTemplate<String, String> template;

  @Test
  void anOrderIsPaid() {
    Map<String, Object> config = Map.of("bootstrap.servers", broker.getBrokersAsString(), "group.id", "test");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      broker.consumeFromAnEmbeddedTopic(consumer, true, "payments");
      template.send("orders", "coffee");
      assertThat(KafkaTestUtils.getSingleRecord(consumer, "payments").value()).isEqualTo("paid coffee");
    }
  }
}
