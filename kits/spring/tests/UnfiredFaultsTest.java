package samsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

class UnfiredFaultsTest {
  private static void inject(EmbeddedKafkaBroker broker) {
    EmbeddedSamsa.of(broker).fault("drop", Map.of("api", "Produce", "topic", "odrers"));
  }

  @ParameterizedTest
  @ValueSource(classes = {InTest.class, InClass.class, InClassWithContext.class})
  void aFaultThatNeverFiredFails(Class<?> tests) throws InterruptedException {
    var listener = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build();
    // Spring keeps the broker of a failed class in a thread-local variable.
    Thread.ofPlatform().start(() -> LauncherFactory.create().execute(request, listener)).join();
    assertThat(listener.getSummary().getFailures())
        .singleElement()
        .satisfies(each -> assertThat(each.getException()).hasMessageContaining("never fired"));
  }

  @EmbeddedKafka
  static class InTest {
    @Test
    void runs(EmbeddedKafkaBroker broker) {
      inject(broker);
    }
  }

  @EmbeddedKafka
  static class InClass {
    @BeforeAll
    static void prepare(EmbeddedKafkaBroker broker) {
      inject(broker);
    }

    @Test
    void runs() {}
  }

  @SpringJUnitConfig
  @EmbeddedKafka
  @DirtiesContext
  static class InClassWithContext {
    @Configuration
    static class Empty {}

    @BeforeAll
    static void prepare(@Autowired EmbeddedKafkaBroker broker) {
      inject(broker);
    }

    @Test
    void runs() {}
  }
}
