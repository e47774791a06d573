package samsa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class UnfiredFaultsTest {
  private static final Map<String, ?> MISSPELT = Map.of("api", "Produce", "topic", "odrers");

  private static void expectOneFailure(Class<?> tests, String text) {
    var listener = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests));
    LauncherFactory.create().execute(request.build(), listener);
    var messages = listener.getSummary().getFailures().stream().map(each -> each.getException().getMessage()).toList();
    assertEquals(1, messages.size(), messages.toString());
    assertTrue(messages.getFirst().contains(text), messages.getFirst());
  }

  static class WithReset {
    @RegisterExtension static final Samsa samsa = new Samsa();

    @BeforeAll
    static void inject() {
      samsa.fault("drop", Map.of("api", "Produce"));
    }

    @Test
    void runs() {}
  }

  @Test
  void theFirstResetFailsForAFaultOfTheClass() {
    expectOneFailure(WithReset.class, "a reset removed it");
  }

  static class WithoutReset {
    @RegisterExtension static final Samsa samsa = new Samsa().resetMode(Reset.NONE);

    @BeforeAll
    static void inject() {
      samsa.fault("drop", MISSPELT);
    }

    @Test
    void runs() {}
  }

  @Test
  void withoutAResetTheClassFails() {
    expectOneFailure(WithoutReset.class, "never fired");
  }

  @Test
  void closeFailsOnceAndHidesNoError() {
    var samsa = new Samsa().start();
    var error =
        assertThrows(
            IllegalStateException.class,
            () -> {
              try (samsa) {
                samsa.fault("drop", MISSPELT);
                throw new IllegalStateException("the real cause");
              }
            });
    assertTrue(error.getSuppressed()[0].getMessage().contains("never fired"));
    samsa.close();
  }
}
