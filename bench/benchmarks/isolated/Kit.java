import java.util.List;
import samsa.Reset;
import samsa.Samsa;

/** Like TestKit in ../test/suite_test.go. */
public class Kit {
  public static void main(String[] args) {
    for (int i = 0; i < Integer.parseInt(args[0]); i++) {
      long started = System.nanoTime();
      try (Samsa broker = Samsa.isolated().start()) {
        long start = System.nanoTime() - started;
        broker.produce("orders", "a");
        started = System.nanoTime();
        broker.beginTest(Reset.KEEP_TOPICS).close();
        System.out.println(List.of(start / 1e6, (System.nanoTime() - started) / 1e6));
      }
    }
  }
}
