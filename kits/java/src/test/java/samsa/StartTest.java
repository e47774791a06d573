package samsa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The nested classes read the address before JUnit calls the extension, as Spring can. */
class StartTest {
  private static List<String> failuresOf(Class<?> tests) {
    var listener = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests));
    LauncherFactory.create().execute(request.build(), listener);
    assertTrue(listener.getSummary().getTestsStartedCount() > 0);
    return listener.getSummary().getFailures().stream().map(each -> each.getException().getMessage()).toList();
  }

  static class UsedEarly {
    @RegisterExtension static final Samsa samsa = new Samsa("--schema-registry=0");
    static final String REGISTRY = samsa.schemaRegistryUrl();
    static final String ADDRESS = samsa.bootstrapServers();

    @Test
    void hasTheSameAddresses() {
      assertEquals(samsa.schemaRegistryUrl(), REGISTRY);
      assertEquals(samsa.bootstrapServers(), ADDRESS);
    }
  }

  @Test
  void theFirstUseStartsTheBrokerOfTheClass() {
    assertEquals(List.of(), failuresOf(UsedEarly.class));
    assertNull(UsedEarly.samsa.run());
  }

  static class UsedLate {
    @RegisterExtension @Order(2) static final Samsa samsa = new Samsa();
    @RegisterExtension @Order(1) static final AfterAllCallback application = context -> samsa.bootstrapServers();

    @Test
    void isRunning() {
      assertNotNull(samsa.run());
    }
  }

  @Test
  void theCleanupOfAnotherExtensionStartsNoBroker() {
    assertEquals(List.of(), failuresOf(UsedLate.class));
    try (Samsa samsa = UsedLate.samsa) {
      assertNull(samsa.run());
      samsa.bootstrapServers();
      assertNotNull(samsa.run(), "the next class that shares the field can use it early");
    }
  }

  static class Started {
    @RegisterExtension static final Samsa samsa = new Samsa().start();
    static final String ADDRESS = samsa.bootstrapServers();

    @Test
    void hasTheSameAddress() {
      assertEquals(ADDRESS, samsa.start().bootstrapServers());
    }
  }

  @Test
  void aStartedBrokerKeepsItsAddressUntilItIsClosed() {
    assertEquals(List.of(), failuresOf(Started.class));
    assertEquals(List.of(), failuresOf(Started.class));
    Started.samsa.close();
    assertThrows(SamsaException.class, Started.samsa::report);
  }

  static class StartedIsolated {
    @RegisterExtension static final Samsa samsa = Samsa.isolated().start();
    static final String ADDRESS = samsa.bootstrapServers();

    @RepeatedTest(2)
    void hasTheSameAddress() {
      assertEquals(ADDRESS, samsa.start().bootstrapServers());
    }
  }

  @Test
  void aStartedIsolatedBrokerServesOneTest() {
    List<String> failures = failuresOf(StartedIsolated.class);
    assertEquals(1, failures.size(), failures.toString());
    assertTrue(failures.get(0).endsWith("use Samsa.shared()"), failures.toString());
    assertThrows(IllegalStateException.class, Samsa.isolated()::schemaRegistryUrl);
  }

  @Test
  void aFailedStartHasItsCause() {
    var error = assertThrows(SamsaException.class, new Samsa("--project", "missing.yaml")::start);
    String cause = "missing.yaml: no such file in " + Path.of("").toAbsolutePath();
    assertEquals("Cannot start samsa: " + cause, error.getMessage());
  }

  @Test
  void theOutputOfAWrapperIsSkipped(@TempDir Path folder) throws IOException {
    String text =
        """
        #!/bin/sh
        echo '{ text }'
        echo '{"status":"info"}'
        exec '%s' "$@"
        """;
    Path script = Files.writeString(folder.resolve("samsa"), text.formatted(Executable.find()));
    assertTrue(script.toFile().setExecutable(true));
    System.setProperty("samsa.executable", script.toString());
    try (Samsa samsa = new Samsa().start()) {
      assertEquals(samsa.call("GET", "/health", null).get("bootstrapServers"), samsa.bootstrapServers());
    } finally {
      System.clearProperty("samsa.executable");
    }
  }

  @Test
  void aConfiguredExecutableThatCannotRunIsExplained(@TempDir Path folder) throws IOException {
    Path script = Files.writeString(folder.resolve("samsa"), "#!/bin/sh\necho missing library >&2\nexit 127\n");
    assertTrue(script.toFile().setExecutable(true));
    System.setProperty("samsa.executable", script.toString());
    // The services under test may occupy every thread of the common pool.
    var release = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < threads; i++) ForkJoinPool.commonPool().execute(release::acquireUninterruptibly);
    try {
      var failure =
          assertTimeoutPreemptively(
              Duration.ofSeconds(30), () -> assertThrows(SamsaException.class, new Samsa()::start));
      assertTrue(failure.getMessage().matches(".*code 127.*missing library"), failure.getMessage());
    } finally {
      release.release(threads);
      System.clearProperty("samsa.executable");
    }
  }
}
