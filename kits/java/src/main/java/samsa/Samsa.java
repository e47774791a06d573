package samsa;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.opentest4j.TestAbortedException;

/**
 * A JUnit extension that runs a Kafka broker for a test class and resets it to the seed before each test.
 * If a test fails, it prints a {@linkplain #report report}.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final Samsa samsa = new Samsa().topics("orders", "payments");
 * }</pre>
 *
 * <p>Outside JUnit, call {@link #start} and {@link #close}.
 */
public final class Samsa
    implements RecordOperations,
        FaultOperations,
        Waits,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {
  /** The brokers that run until the JVM exits, by their options. */
  private static final Map<List<String>, Samsa> SHARED = new ConcurrentHashMap<>();
  /** The brokers whose processes run the isolated brokers, by their options. They exit with the JVM. */
  private static final Map<List<String>, Samsa> HOSTS = new ConcurrentHashMap<>();

  private final List<String> options;
  private final List<Seed> seeds = new ArrayList<>();
  /** The seeds whose data depends on their location. */
  private final Set<Seed> uploaded = ConcurrentHashMap.newKeySet();
  private Duration timeout = Duration.ofSeconds(10);
  /** The number of test classes using the broker. Nested classes share it with their outer class. */
  private int users;
  private boolean isShared;
  private boolean isIsolated;
  /** Whether {@link #start} was called outside a test class, so that an application may retain the address. */
  private boolean isStartedByCaller;
  /** Whether the caller has stopped the broker, which then does not start on use. */
  private boolean isClosed;
  /** Whether other extensions are still cleaning up after the class. Their use must not start another broker. */
  private volatile boolean isClassEnding;
  /** The path of an isolated broker in its host's control API. */
  private String isolatedPath;
  private Reset resetMode = Reset.ALL;
  private BrokerProcess process;
  private ControlClient control;
  private String bootstrapServers;
  private String schemaRegistryUrl;
  /** TLS and SASL client properties. */
  private Map<String, Object> login = Map.of();

  /** @param options passed to {@code samsa start}, such as {@code "--clock", "virtual"} */
  public Samsa(String... options) {
    this.options = List.of(options);
  }

  /**
   * Returns the JVM's broker with these options, and starts it on the first call. It keeps its address until
   * the JVM exits, so that test classes can share a cached application context.
   */
  public static Samsa shared(String... options) {
    return SHARED.computeIfAbsent(
        List.of(options),
        key -> {
          Samsa samsa = new Samsa(options).start();
          samsa.isShared = true;
          return samsa;
        });
  }

  /**
   * Returns an extension that starts a new broker for each test, in milliseconds. Declare it in an instance
   * field. All brokers with the same options run in one process, but each has its own port, data, faults and
   * clock, so tests can run concurrently.
   */
  public static Samsa isolated(String... options) {
    Samsa samsa = new Samsa(options);
    samsa.isIsolated = true;
    return samsa;
  }

  /** Sets the reset that runs before each test and in {@link #reset} (default: {@link Reset#ALL}). */
  public Samsa resetMode(Reset mode) {
    resetMode = mode;
    return this;
  }

  /** Adds empty topics to the seed. */
  public Samsa topics(String... names) {
    for (String name : names) seed(Json.write(Map.of("topics", Map.of(name, Map.of()))));
    return this;
  }

  /**
   * Adds topics, records and offsets to the seed, which is restored before each test. A seed that is added by
   * a test, or in {@code @BeforeAll}, ends with that test or class.
   */
  public Samsa seed(String json) {
    return addSeed(new Seed(json, "application/json", "", null));
  }

  /** Like {@link #seed(String)}, for a seed file or a data file. */
  public Samsa seed(Path file) {
    return addSeed(Seed.read(file));
  }

  private void load(Seed seed) {
    if (seed.trySend(control)) return;
    seed.upload(control.url(), control.token());
    uploaded.add(seed);
    if (schemaRegistryUrl != null || !seed.isClone()) return;
    // A clone with schemas enables the registry.
    schemaRegistryUrl = (String) control.call("GET", "/health", null).get("schemaRegistryUrl");
  }

  private boolean isAdded(Seed seed) {
    return seeds.stream().anyMatch(each -> uploaded.contains(each) ? each.equals(seed) : each.hasSameText(seed));
  }

  private Samsa addSeed(Seed seed) {
    boolean isPermanent = users == 0;
    // Several classes may declare the shared broker with the same seed.
    if (isShared && isPermanent && isAdded(seed)) return this;
    if (process != null) load(seed);
    if (isPermanent) seeds.add(seed);
    return this;
  }

  /** Sets the timeout of every wait (default: 10 seconds). */
  public Samsa timeout(Duration timeout) {
    this.timeout = timeout;
    return this;
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (isIsolated) return;
    if (users++ == 0) startIfStopped();
    storeOf(context).put(context.getUniqueId(), beginTest(Reset.NONE));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (isIsolated) claimIsolated();
    if (process == null || (users == 0 && !isStartedByCaller)) {
      stop();
      throw new IllegalStateException("The Samsa extension field must be static");
    }
    String name = TestScope.nameOf(context);
    TestScope test = beginTest(Map.of("reset", (isIsolated ? Reset.NONE : resetMode).apiName, "name", name));
    storeOf(context).put(context.getUniqueId(), test);
  }

  private synchronized void claimIsolated() {
    if (users > 0) {
      throw new IllegalStateException(
          "This isolated broker is already running. For concurrent tests, declare Samsa.isolated() in a field"
              + " that is not static, and use the default test instance lifecycle");
    }
    if (isStartedByCaller && process == null) {
      throw new IllegalStateException(
          "The isolated broker that start() returned has stopped with its test. For an address that outlives"
              + " a test, use Samsa.shared()");
    }
    startIfStopped();
    users = 1;
  }

  /** Reports a failure before {@code @AfterEach} methods close the clients. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    TestScope test = storeOf(context).get(context.getUniqueId(), TestScope.class);
    boolean hasFailed = context.getExecutionException().filter(e -> !(e instanceof TestAbortedException)).isPresent();
    if (test != null && hasFailed) test.reportFailure(context.getDisplayName());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    afterTestExecution(context);
    if (isIsolated && storeOf(context).get(context.getUniqueId()) != null) releaseIsolated();
    endScope(context);
  }

  private synchronized void releaseIsolated() {
    users = 0;
    stop();
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (isIsolated) return;
    if (--users == 0 && !isStartedByCaller) {
      isClassEnding = process != null;
      storeOf(context).put(ClassEnd.class, new ClassEnd());
      checkAndStop();
    }
    endScope(context);
  }

  /** A value that JUnit closes after the last callback of a class. Before 5.13, it ignores AutoCloseable. */
  @SuppressWarnings("deprecation")
  private final class ClassEnd implements Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      isClassEnding = false;
    }
  }

  private void endScope(ExtensionContext context) {
    TestScope scope = storeOf(context).remove(context.getUniqueId(), TestScope.class);
    if (scope != null) scope.close();
  }

  private Store storeOf(ExtensionContext context) {
    return context.getStore(Namespace.create(this));
  }

  /** Resets the broker and starts a test. The extension calls this; other test frameworks can too. */
  public TestScope beginTest(Reset mode) {
    return beginTest(Map.of("reset", mode.apiName));
  }

  private TestScope beginTest(Map<String, ?> spec) {
    return new TestScope(this, ControlClient.printWarnings(call("POST", "/tests", Json.write(spec))).get("id"));
  }

  /**
   * Describes the current test: error responses, groups and their lag, open transactions, topics that were
   * never read, and faults that never fired.
   */
  public String report() {
    return (String) call("GET", "/report", null).get("text");
  }

  /** Returns an object that identifies the current run of the broker, or null if it is stopped. */
  Object run() {
    return isIsolated ? isolatedPath : process;
  }

  /**
   * Starts the broker, unless it is running. If it is not isolated and starts before its test class, it runs
   * until {@link #close} or the exit of the JVM.
   */
  public synchronized Samsa start() {
    startIfStopped();
    if (users == 0) isStartedByCaller = true;
    return this;
  }

  private void startIfStopped() {
    if (process != null) return;
    isClosed = false;
    if (isIsolated) startIsolated();
    else startProcess();
    try {
      seeds.forEach(this::load);
    } catch (SamsaException e) {
      stop();
      throw e;
    }
  }

  private void startProcess() {
    process = new BrokerProcess(options);
    control = process.control;
    bootstrapServers = process.bootstrapServers;
    schemaRegistryUrl = process.schemaRegistryUrl;
    login = process.login;
  }

  private void startIsolated() {
    Samsa host = HOSTS.computeIfAbsent(options, key -> new Samsa(key.toArray(String[]::new)).start());
    Map<String, Object> started = host.call("POST", "/isolated-brokers", "{}");
    isolatedPath = "/isolated-brokers/" + started.get("id");
    process = host.process;
    login = host.login;
    control = new ControlClient((String) started.get("controlUrl"), host.control.token());
    bootstrapServers = (String) started.get("bootstrapServers");
    schemaRegistryUrl = (String) started.get("schemaRegistryUrl");
  }

  /** Stops the broker, and then throws a {@link SamsaException} if a fault never fired. */
  @Override
  public synchronized void close() {
    isClosed = bootstrapServers != null;
    isStartedByCaller = false;
    checkAndStop();
  }

  private void checkAndStop() {
    try {
      if (process != null && !isIsolated) control.checkTests();
    } finally {
      stop();
    }
  }

  private void stop() {
    if (process == null) return;
    if (isIsolated) {
      String path = isolatedPath;
      process = null;
      isolatedPath = null;
      ControlClient.printWarnings(HOSTS.get(options).control.cleanUp("DELETE", path));
      return;
    }
    SHARED.remove(options, this);
    isShared = false;
    process.stop();
    process = null;
  }

  /** Returns the {@code host:port} that clients connect to, never null. The first use starts the broker. */
  public String bootstrapServers() {
    ensureStarted();
    return bootstrapServers;
  }

  /** Spring can read the address before JUnit calls the extension, and would replace null with its own. */
  private synchronized void ensureStarted() {
    if (!isIsolated && !isClosed && !isClassEnding) startIfStopped();
    if (bootstrapServers != null) return;
    throw new IllegalStateException(
        "An isolated broker starts with its test. Use it in @BeforeEach or later, or call start()");
  }

  /** Returns the schema registry URL, or null without {@code "--schema-registry=0"} or a clone with schemas. */
  public String schemaRegistryUrl() {
    ensureStarted();
    return schemaRegistryUrl;
  }

  /**
   * Returns client properties with short reconnect backoffs. With {@code "--tls"} or {@code "--user",
   * "alice:secret"}, they include the TLS settings and the first user's credentials. With a schema registry,
   * they include its URL.
   */
  public Map<String, Object> clientConfig() {
    ensureStarted();
    var config = new HashMap<>(login);
    config.put("bootstrap.servers", bootstrapServers);
    if (schemaRegistryUrl != null) config.put("schema.registry.url", schemaRegistryUrl);
    config.put("reconnect.backoff.ms", 20);
    config.put("reconnect.backoff.max.ms", 500);
    config.put("retry.backoff.ms", 20);
    return Map.copyOf(config);
  }

  /**
   * Restores the seed and the virtual clock, and stops all faults. Clients stay connected. Topics are kept if
   * the {@link #resetMode} is not {@link Reset#ALL}. Fails if it has removed a fault that never fired.
   */
  public void reset() {
    ControlClient.printWarnings(call("POST", "/reset?checkFaults=true&keepTopics=" + (resetMode != Reset.ALL), null));
  }

  /** Saves all topics, records and groups, and returns an id for {@link #restore}. */
  public String snapshot() {
    return (String) call("POST", "/snapshots", null).get("id");
  }

  public void restore(String snapshot) {
    call("POST", "/snapshots/" + snapshot + "/restore", null);
  }

  @Override
  public Map<String, Object> call(String method, String path, String json) {
    return control().call(method, path, json);
  }

  ControlClient control() {
    ensureStarted();
    return control;
  }
}
