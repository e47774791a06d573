package samsa.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import samsa.Reset;
import samsa.Samsa;
import samsa.SamsaException;

/** Implements Spring's embedded broker with a samsa process. */
public abstract class EmbeddedSamsa implements EmbeddedKafkaBroker {
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

  /** The number of tests in progress. */
  final AtomicInteger runningTests = new AtomicInteger();

  private final List<String> deferredFailures = new ArrayList<>();
  private final int partitions;
  private final Set<String> topics = ConcurrentHashMap.newKeySet();
  private final Map<String, Object> brokerProperties = new HashMap<>();
  private int[] ports;
  private Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
  private String brokerListProperty = "spring.kafka.bootstrap-servers";
  private boolean wasStarted;
  private volatile Samsa samsa;

  protected EmbeddedSamsa(int count, int partitions, String... topics) {
    if (count < 1) throw new IllegalArgumentException("count must be at least 1, got " + count);
    this.ports = new int[count];
    this.partitions = partitions;
    if (topics != null) this.topics.addAll(List.of(topics));
  }

  /** Returns the handle for faults and waits. In a Spring context, it is also a bean. */
  public static Samsa of(EmbeddedKafkaBroker broker) {
    if (broker instanceof EmbeddedSamsa embedded) return embedded.samsa();
    throw new IllegalArgumentException("The embedded broker does not run on samsa: " + broker);
  }

  protected final Samsa samsa() {
    Samsa running = samsa;
    if (running == null) throw new IllegalStateException(BROKER_NEEDED);
    return running;
  }

  final boolean isRunning() {
    return samsa != null;
  }

  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... ports) {
    if (ports.length != this.ports.length) {
      throw new IllegalArgumentException(
          "Expected one port for each of the " + this.ports.length + " brokers (0 selects a free port), got "
              + Arrays.toString(ports));
    }
    this.ports = ports.clone();
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    brokerProperties.putAll(properties);
    return this;
  }

  public EmbeddedKafkaBroker brokerProperty(String name, Object value) {
    brokerProperties.put(name, value);
    return this;
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) {
    brokerListProperty = name;
    return this;
  }

  @Override
  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    setAdminTimeout(seconds);
    return this;
  }

  public void setAdminTimeout(int seconds) {
    adminTimeout = Duration.ofSeconds(seconds);
  }

  @Override
  public synchronized void afterPropertiesSet() {
    if (wasStarted) return;
    String[] options = StartOptions.of(ports, partitions, brokerProperties);
    samsa = new Samsa(options).resetMode(Reset.KEEP_TOPICS).start();
    wasStarted = true;
    try {
      // The project file may have created some of the topics.
      List<?> existing = (List<?>) samsa.call("GET", "/topics", null).get("topics");
      List<?> names = existing.stream().map(topic -> ((Map<?, ?>) topic).get("name")).toList();
      throwFirst(create(withDefaults(topics.stream().filter(name -> !names.contains(name)).toArray(String[]::new))));
      // A seed includes the existing topics, so the reset recreates them.
      if (RunningTest.resetMode() == Reset.ALL) samsa.seed("{}");
    } catch (RuntimeException e) {
      destroy();
      throw e;
    }
    String property = brokerListProperty == null ? System.getProperty(BROKER_LIST_PROPERTY) : brokerListProperty;
    if (property != null) System.setProperty(property, getBrokersAsString());
    System.setProperty(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
  }

  @Override
  public synchronized void destroy() {
    Samsa running = samsa;
    samsa = null;
    try {
      if (running != null) running.close();
    } catch (SamsaException e) {
      deferredFailures.add(e.getMessage());
    }
    if (deferredFailures.isEmpty()) return;
    String message = String.join("\n", deferredFailures);
    deferredFailures.clear();
    throw new AssertionError(message);
  }

  /** Makes {@link #destroy} fail, and with it the test class. */
  final synchronized void failOnDestroy(String message) {
    deferredFailures.add(message);
  }

  @Override
  public String getBrokersAsString() {
    return samsa().bootstrapServers();
  }

  @Override
  public Set<String> getTopics() {
    return new HashSet<>(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    return partitions;
  }

  @Override
  public void addTopics(String... names) {
    throwFirst(addTopicsWithResults(names));
  }

  @Override
  public void addTopics(NewTopic... added) {
    throwFirst(addTopicsWithResults(added));
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    Map<String, Exception> results = create(withDefaults(names));
    topics.addAll(List.of(names));
    return results;
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    for (NewTopic topic : added) {
      if (topics.contains(topic.name())) throw new IllegalArgumentException("topic already exists: " + topic);
      if (topic.replicationFactor() > ports.length) {
        throw new IllegalArgumentException(
            "The replication factor exceeds the broker count of " + ports.length + ": " + topic);
      }
    }
    Map<String, Exception> results = create(List.of(added));
    topics.addAll(results.keySet());
    return results;
  }

  private List<NewTopic> withDefaults(String... names) {
    return Arrays.stream(names).distinct().map(name -> new NewTopic(name, partitions, (short) ports.length)).toList();
  }

  /** Creates topics, and returns the error of each, or null for success. */
  private Map<String, Exception> create(List<NewTopic> added) {
    Map<String, Exception> results = new HashMap<>();
    if (added.isEmpty()) return results;
    doWithAdmin(
        admin -> admin.createTopics(added).values().forEach((name, done) -> results.put(name, errorOf(done))));
    return results;
  }

  private Exception errorOf(Future<?> result) {
    try {
      result.get(adminTimeout.toMillis(), TimeUnit.MILLISECONDS);
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return e;
    } catch (ExecutionException | TimeoutException e) {
      return e;
    }
  }

  private static void throwFirst(Map<String, Exception> results) {
    var error = results.values().stream().filter(Objects::nonNull).findFirst();
    if (error.isPresent()) throw new KafkaException(error.get());
  }

  public void doWithAdmin(java.util.function.Consumer<AdminClient> action) {
    doWithAdminFunction(
        admin -> {
          action.accept(admin);
          return null;
        });
  }

  public <T> T doWithAdminFunction(Function<AdminClient, T> action) {
    try (AdminClient admin = AdminClient.create(Map.of("bootstrap.servers", getBrokersAsString()))) {
      return action.apply(admin);
    }
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
    consumeFromEmbeddedTopics(consumer, false, topic);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    List<String> unknown = Arrays.stream(names).filter(name -> !topics.contains(name)).toList();
    if (!unknown.isEmpty()) {
      throw new IllegalStateException("Topics " + unknown + " are not in embedded topic list " + topics);
    }
    var assignment = new Assignment();
    consumer.subscribe(List.of(names), assignment);
    long deadline = System.nanoTime() + ASSIGNMENT_TIMEOUT.toNanos();
    while (assignment.partitions == null) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("The consumer got no assignment for " + List.of(names) + " within a minute");
      }
      consumer.poll(POLL_TIMEOUT);
    }
    if (seekToEnd) {
      consumer.seekToEnd(assignment.partitions);
      // Seeking is lazy. Look up the offsets now, so that the consumer receives the test's records.
      for (TopicPartition partition : assignment.partitions) consumer.position(partition);
    } else consumer.seekToBeginning(assignment.partitions);
  }

  private static final class Assignment implements ConsumerRebalanceListener {
    private volatile Collection<TopicPartition> partitions;

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
      partitions = assigned;
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
  }
}
