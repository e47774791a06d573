package samsa;

/** A test in progress. Closing it reverts the test's seeds, faults and changes to the clock. */
public final class TestScope implements AutoCloseable {
  private final Samsa samsa;
  private final Object id;
  /** Identifies the broker process, which the test may stop or replace. */
  private final Process process;
  private boolean isReported;

  TestScope(Samsa samsa, Object id) {
    this.samsa = samsa;
    this.id = id;
    this.process = samsa.process();
  }

  /** Prints the {@linkplain Samsa#report report} to standard error, once. Never throws. */
  public void reportFailure(String testName) {
    if (isReported || samsa.process() != process) return;
    isReported = true;
    try {
      System.err.println("samsa report for " + testName + "\n" + samsa.report());
    } catch (SamsaException e) {
      System.err.println("samsa report for " + testName + " is unavailable: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    if (samsa.process() != process) return;
    // A test may end with its thread interrupted, which would abort the request.
    boolean isInterrupted = Thread.interrupted();
    try {
      samsa.call("DELETE", "/tests/" + id, null);
    } finally {
      if (isInterrupted) Thread.currentThread().interrupt();
    }
  }
}
