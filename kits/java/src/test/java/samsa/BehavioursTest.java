package samsa;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class BehavioursTest {
  @TestFactory
  Stream<DynamicTest> behaviours(@TempDir Path directory) throws IOException {
    Samsa samsa =
        new Samsa("--brokers", "3", "--set", "default.replication.factor=1", "--set", "broker.session.timeout.ms=9000")
            .start();
    return new Behaviours(samsa, () -> samsa.beginTest(Reset.ALL), directory).tests().onClose(samsa::close);
  }
}
