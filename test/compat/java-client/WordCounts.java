import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Produces the input of WordCount and verifies its output. */
final class WordCounts {
    private static final List<String> WORDS = List.of("to", "be", "or", "not", "that", "is", "the", "question");
    private static final int PARTITIONS = 2;
    private static final int LINES = 200;
    private static final int ROUNDS = 3;

    static void addTo(Map<String, Main.Scenario> scenarios) {
        scenarios.put("words_topics", broker -> {
            broker.topic("input", PARTITIONS);
            broker.topic("output", PARTITIONS);
            return Main.report();
        });
        for (int i = 0; i < ROUNDS; i++) {
            int round = i;
            scenarios.put("words_in_progress_" + i, broker -> inProgress(broker, round));
        }
        scenarios.put("words_counted", WordCounts::counted);
    }

    /** Returns the word at a position of the input. */
    private static String word(int at) {
        return WORDS.get(at * 7 % WORDS.size());
    }

    /** Produces lines and returns while their output is still uncommitted. */
    private static Object inProgress(Broker broker, int round) throws Exception {
        try (KafkaProducer<String, String> producer = broker.producer()) {
            for (int line = round * LINES; line < (round + 1) * LINES; line++) {
                String text = String.join(" ", word(3 * line), word(3 * line + 1), word(3 * line + 2));
                producer.send(new ProducerRecord<>(broker.named("input"), Integer.toString(line), text));
            }
        }
        List<TopicPartition> output = Broker.partitions(broker.named("output"), PARTITIONS);
        try (var committed = broker.consumer(Map.of("isolation.level", "read_committed"));
                var all = broker.consumer(Map.of("isolation.level", "read_uncommitted"))) {
            Broker.await("an open transaction", () -> {
                Map<TopicPartition, Long> stable = committed.endOffsets(output);
                return !stable.equals(all.endOffsets(output));
            });
        }
        return Main.report();
    }

    private static List<ConsumerRecord<String, String>> output(Broker broker) throws Exception {
        return broker.read("read_committed", Broker.partitions(broker.named("output"), PARTITIONS));
    }

    /** Checks that each word's counts are 1, 2, 3... without gaps or duplicates. */
    private static Object counted(Broker broker) throws Exception {
        int words = 3 * LINES * ROUNDS;
        Broker.await(words + " words", () -> output(broker).size() >= words);
        Map<String, Long> last = new TreeMap<>();
        int outOfOrder = 0;
        List<ConsumerRecord<String, String>> output = output(broker);
        for (ConsumerRecord<String, String> each : output) {
            long count = Long.parseLong(each.value());
            if (count != last.getOrDefault(each.key(), 0L) + 1) outOfOrder++;
            last.put(each.key(), count);
        }
        Map<String, Long> expected = new HashMap<>();
        for (int i = 0; i < words; i++) expected.merge(word(i), 1L, Long::sum);
        return Main.report("out_of_order", outOfOrder, "counts", last, "same", last.equals(expected), "written", output.size());
    }
}
