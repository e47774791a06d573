import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import java.util.TreeSet;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.StreamJoined;

/**
 * An instance of a Kafka Streams application whose tasks the broker assigns:
 * {@code Shop BOOTSTRAP NAME STATE_DIRECTORY [CONFIG=VALUE...]}.
 *
 * <p>It counts the words of NAME-lines into NAME-counts, and joins NAME-orders, whose values begin with the customer,
 * with that customer's NAME-payments into NAME-paid. It prints {@code active TASK...} and {@code standby TASK...} when
 * these change. When its standard input ends, it leaves the group and ends.
 */
public final class Shop {
    private static final Serde<String> TEXT = Serdes.String();
    /** A join window longer than any test. */
    private static final Duration A_DAY = Duration.ofDays(1);

    private static StreamsBuilder topology(String name) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(name + "-lines", Consumed.with(TEXT, TEXT))
                .flatMapValues(line -> Arrays.asList(line.split(" ")))
                .groupBy((key, word) -> word, Grouped.with("words", TEXT, TEXT))
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(name + "-counts", Produced.with(TEXT, TEXT));

        KStream<String, String> payments = builder.stream(name + "-payments", Consumed.with(TEXT, TEXT));
        builder.stream(name + "-orders", Consumed.with(TEXT, TEXT))
                .selectKey((order, value) -> value.split(" ")[0])
                .join(
                        payments,
                        (order, payment) -> order + " " + payment,
                        JoinWindows.ofTimeDifferenceWithNoGrace(A_DAY),
                        StreamJoined.with(TEXT, TEXT, TEXT).withName("paid").withStoreName("paid"))
                .to(name + "-paid", Produced.with(TEXT, TEXT));
        return builder;
    }

    private static Properties properties(String[] args) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", args[0]);
        properties.put("application.id", args[1]);
        properties.put("state.dir", args[2]);
        properties.put("group.protocol", "streams");
        properties.put("processing.guarantee", "exactly_once_v2");
        properties.put("commit.interval.ms", "300");
        properties.put("replication.factor", "1");
        // Disable caching so that every count is emitted and duplicates are visible.
        properties.put("statestore.cache.max.bytes", "0");
        Arrays.stream(args).skip(3).map(each -> each.split("=", 2)).forEach(each -> properties.put(each[0], each[1]));
        return properties;
    }

    private static void printLine(String line) {
        synchronized (System.out) {
            System.out.println(line);
        }
    }

    private static void printTaskChanges(KafkaStreams streams) throws InterruptedException {
        String before = "";
        while (true) {
            var active = new TreeSet<String>();
            var standby = new TreeSet<String>();
            for (ThreadMetadata thread : streams.metadataForLocalThreads()) {
                thread.activeTasks().forEach(task -> active.add(task.taskId().toString()));
                thread.standbyTasks().forEach(task -> standby.add(task.taskId().toString()));
            }
            String now = "active " + String.join(" ", active) + "\nstandby " + String.join(" ", standby);
            if (!now.equals(before)) printLine(now);
            before = now;
            Thread.sleep(50);
        }
    }

    public static void main(String[] args) throws Exception {
        KafkaStreams streams = new KafkaStreams(topology(args[1]).build(), properties(args));
        // Otherwise the process would stay alive but idle.
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.start();
        Thread tasks = new Thread(() -> {
            try {
                printTaskChanges(streams);
            } catch (InterruptedException ended) {
                // Shutting down.
            }
        });
        tasks.setDaemon(true);
        tasks.start();
        var input = new BufferedReader(new InputStreamReader(System.in));
        while (input.readLine() != null) {}
        tasks.interrupt();
        streams.close(Duration.ofSeconds(30));
        System.exit(0);
    }
}
