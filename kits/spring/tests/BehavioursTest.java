package samsa.spring;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import samsa.Behaviours;

/** Runs the shared table in the scope that the listeners give each test, which does not reset the broker. */
class BehavioursTest {
  @TestFactory
  Stream<DynamicTest> behaviours(@TempDir Path directory) throws IOException {
    EmbeddedKafkaBroker broker = new EmbeddedKafkaKraftBroker(3, 1);
    broker.afterPropertiesSet();
    return new Behaviours(EmbeddedSamsa.of(broker), () -> RunningTest.begin(broker)::end, directory)
        .tests()
        .onClose(broker::destroy);
  }
}
