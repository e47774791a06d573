import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Copies a topic exactly once until standard input ends: {@code SteadyCopy BOOTSTRAP NAME INPUT OUTPUT}.
 * <p>Prints {@code error CLASS: MESSAGE} for each exception and continues.
 */
public final class SteadyCopy {
    /** On a busy machine, a node takes minutes to move. */
    private static final int TIMEOUT_MS = 600_000;

    private final Broker broker;
    private final String output;
    private final KafkaConsumer<String, String> consumer;
    private KafkaProducer<String, String> producer;

    private SteadyCopy(Broker broker, String input, String output) {
        this.broker = broker;
        this.output = output;
        consumer = broker.consumer(Map.of(
                "group.id", broker.named("group"),
                "group.protocol", "consumer",
                "isolation.level", "read_committed"));
        consumer.subscribe(List.of(input));
    }

    public static void main(String[] args) {
        SteadyCopy copy = new SteadyCopy(new Broker(args[0], args[1]), args[2], args[3]);
        CompletableFuture<Integer> endOfInput = CompletableFuture.supplyAsync(GroupMember::awaitEndOfInput);
        while (!endOfInput.isDone()) copy.step();
        if (copy.producer != null) copy.producer.close();
        copy.consumer.close();
        System.exit(0);
    }

    private void step() {
        try {
            if (producer == null) begin();
            ConsumerRecords<String, String> records = consumer.poll(Broker.POLL);
            if (!records.isEmpty()) copy(records);
        } catch (KafkaException error) {
            System.out.println("error " + error.getClass().getSimpleName() + ": " + error.getMessage());
            if (producer != null) producer.close(Duration.ZERO);
            producer = null;
        }
    }

    /** Creates a producer, which aborts any open transaction, and rewinds to the committed offsets. */
    private void begin() {
        producer = broker.transactional(
                "copy", "max.block.ms", TIMEOUT_MS, "transaction.timeout.ms", TIMEOUT_MS);
        consumer.committed(consumer.assignment()).forEach((partition, committed) -> {
            if (committed == null) consumer.seekToBeginning(List.of(partition));
            else consumer.seek(partition, committed);
        });
    }

    private void copy(ConsumerRecords<String, String> records) {
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (ConsumerRecord<String, String> each : records) {
            producer.send(new ProducerRecord<>(output, each.partition(), each.key(), each.value()));
            offsets.put(new TopicPartition(each.topic(), each.partition()), new OffsetAndMetadata(each.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        producer.commitTransaction();
    }
}
