package samsa.spring;

import samsa.Reset;
import samsa.TestScope;

/** A test in progress on an embedded broker, which the test itself may destroy. */
record RunningTest(EmbeddedSamsa broker, TestScope scope) {
  private static final String RESET = "samsa.embedded.reset";

  /** Returns null unless the broker is a running samsa. As with Spring's broker, its data is kept by default. */
  static RunningTest begin(Object broker) {
    if (!(broker instanceof EmbeddedSamsa embedded) || !embedded.isRunning()) return null;
    TestScope scope = embedded.samsa().beginTest(resetMode());
    embedded.runningTests.incrementAndGet();
    return new RunningTest(embedded, scope);
  }

  /** Checks the faults that were added outside of a test, unless a concurrent test may have its own. */
  static void checkClass(Object broker) {
    if (broker instanceof EmbeddedSamsa embedded && embedded.isRunning() && embedded.runningTests.get() == 0) {
      embedded.samsa().call("POST", "/check", null);
    }
  }

  static Reset resetMode() {
    String name = System.getProperty(RESET, "none");
    return switch (name) {
      case "all" -> Reset.ALL;
      case "keep-topics" -> Reset.KEEP_TOPICS;
      case "none" -> Reset.NONE;
      default -> throw new IllegalArgumentException(RESET + " must be all, keep-topics or none, got " + name);
    };
  }

  void report(String testName) {
    if (broker.isRunning()) scope.reportFailure(testName);
  }

  void end() {
    try {
      if (broker.isRunning()) scope.close();
    } finally {
      broker.runningTests.decrementAndGet();
    }
  }
}
