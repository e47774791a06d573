import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs Java client scenarios concurrently: {@code Main BOOTSTRAP}.
 * <p>Each input line is {@code ID SCENARIO NAME [BOOTSTRAP]}. NAME prefixes topics, groups and transactional ids, and
 * BOOTSTRAP overrides the broker. Each output line is {@code ID JSON} or {@code ID failed: STACK}.
 */
public final class Main {
    private static final int SCENARIOS_CONCURRENCY = 6;

    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    interface Scenario {
        Object run(Broker broker) throws Exception;
    }

    static final Map<String, Scenario> SCENARIOS = new LinkedHashMap<>();

    static {
        Transactions.addTo(SCENARIOS);
        TransactionAdmin.addTo(SCENARIOS);
        ClassicGroups.addTo(SCENARIOS);
        ConsumerGroups.addTo(SCENARIOS);
        Consumers.addTo(SCENARIOS);
        Migration.addTo(SCENARIOS);
        GroupAdmin.addTo(SCENARIOS);
        WordCounts.addTo(SCENARIOS);
        Faults.addTo(SCENARIOS);
    }

    /** Builds a result from alternating names and values. */
    static Map<String, Object> report(Object... pairs) {
        Map<String, Object> report = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) report.put((String) pairs[i], pairs[i + 1]);
        return report;
    }

    private static String runScenario(Broker broker, String scenario) {
        try {
            return JSON.writeValueAsString(SCENARIOS.get(scenario).run(broker));
        } catch (Throwable error) {
            StringWriter stack = new StringWriter();
            error.printStackTrace(new PrintWriter(stack));
            return "failed: " + stack.toString().replace('\n', ' ');
        }
    }

    public static void main(String[] args) throws Exception {
        ExecutorService running = Executors.newFixedThreadPool(SCENARIOS_CONCURRENCY);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            running.execute(() -> {
                String bootstrap = words.length > 3 ? words[3] : args[0];
                String response = runScenario(new Broker(bootstrap, words[2]), words[1]);
                synchronized (System.out) {
                    System.out.println(words[0] + " " + response);
                }
            });
        }
        // The parent process closed standard input.
        System.exit(0);
    }
}
