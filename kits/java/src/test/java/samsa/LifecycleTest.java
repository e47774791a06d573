package samsa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the nested test classes with a launcher of its own, and checks what they saw and printed. */
class LifecycleTest {
  private static final String SEED = "{\"topics\": {\"orders\": {\"records\": [{\"value\": \"seeded\"}]}}}";
  private static final List<Object> seen = new ArrayList<>();

  /** Returns the standard error output. */
  private static String run(Class<?>... classes) {
    seen.clear();
    var request = LauncherDiscoveryRequestBuilder.request();
    for (Class<?> each : classes) request.selectors(selectClass(each));
    var printed = new ByteArrayOutputStream();
    PrintStream original = System.err;
    System.setErr(new PrintStream(printed, true));
    try {
      LauncherFactory.create().execute(request.build());
    } finally {
      System.setErr(original);
    }
    return printed.toString();
  }

  static class Failing {
    @RegisterExtension static final Samsa samsa = new Samsa("--clock", "virtual").topics("payments");

    @RepeatedTest(2)
    void fails() {
      seen.add(List.of(samsa.call("GET", "/clock", null), samsa.records("payments"), samsa.report()));
      samsa.seed(SEED).advanceClock(Duration.ofHours(1));
      samsa.fault("drop", Map.of("api", "Produce", "topic", "odrers"));
      throw new AssertionError("deliberate");
    }

    @Test
    void isSkipped() {
      assumeTrue(false);
    }
  }

  @Test
  void eachFailureIsReportedAndLeavesNothingBehind() {
    String printed = run(Failing.class);
    assertEquals(seen.get(0), seen.get(1));
    for (String line : List.of("samsa report for", "orders: 1 record", "odrers")) {
      assertEquals(2, printed.lines().filter(each -> each.contains(line)).count(), printed);
    }
  }

  static class First {
    @RegisterExtension static final Samsa samsa = Samsa.shared().resetMode(Reset.KEEP_TOPICS).seed(SEED);

    @Test
    void createsATopic() {
      samsa.call("POST", "/topics", "{\"name\": \"of-the-application\"}");
      samsa.produce("of-the-application", "old");
      seen.add(samsa.bootstrapServers());
    }
  }

  static class Second {
    @RegisterExtension static final Samsa samsa = Samsa.shared().resetMode(Reset.KEEP_TOPICS).seed(SEED);

    @Test
    void findsItEmpty() {
      seen.addAll(List.of(samsa.bootstrapServers(), samsa.records("of-the-application")));
      seen.add(samsa.records("orders").stream().map(Message::value).toList());
    }
  }

  @Test
  void classesShareABrokerAndItsTopics() {
    try (Samsa samsa = Samsa.shared()) {
      String printed = run(First.class, Second.class);
      String address = samsa.bootstrapServers();
      assertEquals(List.of(address, address, List.of(), List.of("seeded")), seen, printed);
      assertTrue(printed.isEmpty(), printed);
    }
  }
}
