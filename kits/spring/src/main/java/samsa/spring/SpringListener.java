package samsa.spring;

import org.opentest4j.TestAbortedException;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/** Follows the tests whose Spring context has an embedded broker. */
public final class SpringListener extends AbstractTestExecutionListener {
  private static final String TEST = RunningTest.class.getName();

  @Override
  public void beforeTestMethod(TestContext context) {
    context.setAttribute(TEST, RunningTest.begin(brokerOf(context)));
  }

  /** The context usually outlives the class, and Spring only logs a failure to close it. */
  @Override
  public void afterTestClass(TestContext context) {
    RunningTest.checkClass(brokerOf(context));
  }

  /** Returns null unless the context has exactly one embedded broker. */
  private static Object brokerOf(TestContext context) {
    if (!BrokerClasses.replace() || !context.hasApplicationContext()) return null;
    ApplicationContext beans = context.getApplicationContext();
    String[] names = beans.getBeanNamesForType(EmbeddedKafkaBroker.class, false, false);
    return names.length == 1 ? beans.getBean(names[0]) : null;
  }

  @Override
  public void afterTestExecution(TestContext context) {
    Throwable failure = context.getTestException();
    if (failure == null || failure instanceof TestAbortedException) return;
    if (context.getAttribute(TEST) instanceof RunningTest test) test.report(context.getTestMethod().getName());
  }

  @Override
  public void afterTestMethod(TestContext context) {
    // Also covers a failure in @BeforeEach or @AfterEach.
    afterTestExecution(context);
    if (context.removeAttribute(TEST) instanceof RunningTest test) test.end();
  }
}
