package samsa.spring;

import samsa.Reset;
import samsa.TestScope;

/** A test in progress on an embedded broker, which the test itself may destroy. */
record RunningTest(EmbeddedSamsa broker, TestScope scope) {
  /** Returns null unless the broker is a running samsa. As with Spring's broker, its data is kept. */
  static RunningTest begin(Object broker) {
    if (!(broker instanceof EmbeddedSamsa embedded) || !embedded.isRunning()) return null;
    return new RunningTest(embedded, embedded.samsa().beginTest(Reset.NONE));
  }

  void report(String testName) {
    if (broker.isRunning()) scope.reportFailure(testName);
  }

  void end() {
    if (broker.isRunning()) scope.close();
  }
}
