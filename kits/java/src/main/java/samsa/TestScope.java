package samsa;

import org.junit.jupiter.api.extension.ExtensionContext;

/** A test in progress. Closing it reverts the test's seeds, faults and changes to the clock. */
public final class TestScope implements AutoCloseable {
  private final Samsa samsa;
  private final Object id;
  /** Identifies the run of the broker, which the test may stop or replace. */
  private final Object run;
  private boolean isReported;

  TestScope(Samsa samsa, Object id) {
    this.samsa = samsa;
    this.id = id;
    this.run = samsa.run();
  }

  /** Returns a unique name such as {@code shop.ShopTest/anOrderIsPaid()/#2}. */
  static String nameOf(ExtensionContext context) {
    return context.getUniqueId().replaceFirst("^\\[engine:[^]]*]/", "").replaceAll("\\[[\\w-]+:|]", "");
  }

  /** Prints the {@linkplain Samsa#report report} to standard error, once. Never throws. */
  public void reportFailure(String testName) {
    if (isReported || samsa.run() != run) return;
    isReported = true;
    try {
      System.err.println("samsa report for " + testName + "\n" + samsa.report());
    } catch (SamsaException e) {
      System.err.println("samsa report for " + testName + " is unavailable: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    if (samsa.run() == run) ControlClient.printWarnings(samsa.control().cleanUp("DELETE", "/tests/" + id));
  }
}
