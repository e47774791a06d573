package samsa.spring;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import samsa.SamsaException;

/** Installs samsa before any test class is loaded, and follows the tests that have no Spring context. */
public final class JUnitListener implements LauncherSessionListener, TestExecutionListener {
  private final ThreadLocal<RunningTest> current = new ThreadLocal<>();

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    BrokerClasses.replace();
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (!test.isTest() || !BrokerClasses.replace()) return;
    if (EmbeddedKafkaCondition.getBroker() instanceof EmbeddedSamsa broker) {
      deferFailure(broker, test, () -> current.set(RunningTest.begin(broker)));
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    RunningTest running = current.get();
    current.remove();
    if (running == null) return;
    if (result.getStatus() == TestExecutionResult.Status.FAILED) running.report(test.getDisplayName());
    deferFailure(running.broker(), test, running::end);
  }

  /** JUnit only logs the exceptions of a listener, so the test's class has to fail instead. */
  private static void deferFailure(EmbeddedSamsa broker, TestIdentifier test, Runnable action) {
    try {
      action.run();
    } catch (SamsaException e) {
      broker.failOnDestroy(test.getDisplayName() + ": " + e.getMessage());
    }
  }
}
