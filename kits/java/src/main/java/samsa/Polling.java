package samsa;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Polls a consumer during a wait. The wait gets its own thread, because a consumer is not thread-safe. */
final class Polling {
  /** The pause between two polls, which may return immediately. */
  private static final long PAUSE_MS = 5;

  private Polling() {}

  /** Returns the records of all polls. */
  static <T> List<T> during(Runnable wait, Supplier<? extends Iterable<T>> poll) {
    var task = new FutureTask<Void>(wait, null);
    Thread.startVirtualThread(task);
    List<T> records = new ArrayList<>();
    try {
      do poll.get().forEach(records::add);
      while (!isDone(task));
      return records;
    } finally {
      task.cancel(true);
    }
  }

  private static boolean isDone(FutureTask<Void> task) {
    try {
      task.get(PAUSE_MS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SamsaException("The wait was interrupted", e);
    } catch (ExecutionException e) {
      // A new exception has the stack of the test.
      if (e.getCause() instanceof SamsaException cause && cause.code != null) {
        throw new SamsaException(cause.getMessage(), cause.code);
      }
      throw new SamsaException("The wait failed", e.getCause());
    }
  }
}
