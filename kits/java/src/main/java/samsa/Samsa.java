package samsa;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {
  private static final Pattern CONTROL_URL = Pattern.compile("control API is at (\\S+)");
  private static final String CONTROL_TOKEN = "--control-token";
  private static final Pattern REGISTRY_URL = Pattern.compile("schema registry is at (\\S+)");
  /** Matches the path of the client properties file, printed with {@code --tls} or {@code --user}. */
  private static final Pattern LOGIN = Pattern.compile("logs? in with (.*)");
  /** Matches the last line of a broker that has a project file. */
  private static final Pattern PROJECT_LINE = Pattern.compile("^its project file is ");
  private static final Pattern PROJECT = Pattern.compile("--project(=.*)?", Pattern.DOTALL);
  private static final Pattern SECURED = Pattern.compile("--(tls|users?|iam-user)(=.*)?", Pattern.DOTALL);
  private static final long STOP_TIMEOUT_SECONDS = 10;
  /** The most records per partition that the control API returns in one response. */
  private static final int PAGE_RECORDS = 10_000;
  /** The brokers that run until the JVM exits, by their options. */
  private static final Map<List<String>, Samsa> SHARED = new ConcurrentHashMap<>();
  /** The brokers whose processes run the isolated brokers, by their options. They exit with the JVM. */
  private static final Map<List<String>, Samsa> HOSTS = new ConcurrentHashMap<>();
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(ProxySelector.of(null))
          .build();

  private final List<String> options;
  private final List<Seed> seeds = new ArrayList<>();
  /** The seeds whose data depends on their location. */
  private final Set<Seed> uploaded = ConcurrentHashMap.newKeySet();
  private Duration timeout = Duration.ofSeconds(10);
  /** The number of test classes using the broker. Nested classes share it with their outer class. */
  private int users;
  private boolean isShared;
  private boolean isIsolated;
  /** The path of an isolated broker in its host's control API. */
  private String isolatedPath;
  private Reset resetMode = Reset.ALL;
  private Process process;
  private String url;
  private String bootstrapServers;
  private String schemaRegistryUrl;
  /** TLS and SASL client properties. */
  private final Map<String, Object> login = new HashMap<>();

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
    if (seed.fitsOneRequest()) {
      try {
        send("POST", "/seed?topic=" + name(seed.topic()), seed.content(), seed.mediaType());
        return;
      } catch (SamsaException e) {
        if (!"SEED_NAMES_FILES".equals(e.code)) throw e;
      }
    }
    seed.upload(url, controlToken());
    uploaded.add(seed);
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
  public void beforeAll(ExtensionContext context) {
    if (isIsolated) return;
    if (users++ == 0 && !isShared) start();
    storeOf(context).put(context.getUniqueId(), beginTest(Reset.NONE));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (isIsolated) {
      start();
      users = 1;
    }
    if (process == null) throw new IllegalStateException("The Samsa extension field must be static");
    TestScope test = beginTest(Map.of("reset", (isIsolated ? Reset.NONE : resetMode).apiName, "name", nameOf(context)));
    storeOf(context).put(context.getUniqueId(), test);
  }

  /** Returns a unique name such as {@code shop.ShopTest/anOrderIsPaid()/#2}. */
  private static String nameOf(ExtensionContext context) {
    return context.getUniqueId().replaceFirst("^\\[engine:[^]]*]/", "").replaceAll("\\[[\\w-]+:|]", "");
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
    if (isIsolated && storeOf(context).get(context.getUniqueId()) != null) {
      users = 0;
      close();
    }
    endScope(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (isIsolated) return;
    if (--users == 0 && !isShared) close();
    endScope(context);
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
    return new TestScope(this, call("POST", "/tests", Json.write(spec)).get("id"));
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

  public Samsa start() {
    if (isIsolated) return startIsolated();
    List<String> command = new ArrayList<>(List.of(Executable.find(), "start", "--memory"));
    command.addAll(List.of("--port", "0", "--control-port", "0"));
    boolean hasProject = hasOption(PROJECT) && !options.contains("--no-project");
    String profile = System.getenv().getOrDefault("SAMSA_PROFILE", "");
    if (!hasProject) command.addAll(List.of("--profile", profile.isEmpty() ? "test" : profile));
    command.addAll(List.of("--log-level", "warn", "--exit-with-parent"));
    command.addAll(options);
    try {
      var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
      builder.environment().put("SAMSA_STOP_ON_EOF", "1");
      process = builder.start();
      Pattern lastLine = hasProject ? PROJECT_LINE : hasOption(SECURED) ? LOGIN : CONTROL_URL;
      String message = readUntil(process.inputReader(), lastLine);
      schemaRegistryUrl = find(message, REGISTRY_URL);
      url = find(message, CONTROL_URL);
      login.clear();
      String loginFile = find(message, LOGIN);
      if (loginFile != null) {
        var properties = new Properties();
        try (var file = Files.newInputStream(Path.of(loginFile))) {
          properties.load(file);
        }
        properties.forEach((name, value) -> login.put((String) name, value));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bootstrapServers = (String) call("GET", "/health", null).get("bootstrapServers");
    seeds.forEach(this::load);
    return this;
  }

  private synchronized Samsa startIsolated() {
    if (isolatedPath != null) {
      throw new IllegalStateException(
          "This isolated broker is already running. For concurrent tests, declare Samsa.isolated() in a field"
              + " that is not static, and use the default test instance lifecycle");
    }
    Samsa host = HOSTS.computeIfAbsent(options, key -> new Samsa(key.toArray(String[]::new)).start());
    Map<String, Object> started = host.call("POST", "/isolated-brokers", "{}");
    isolatedPath = "/isolated-brokers/" + started.get("id");
    process = host.process;
    login.putAll(host.login);
    url = (String) started.get("controlUrl");
    bootstrapServers = (String) started.get("bootstrapServers");
    schemaRegistryUrl = (String) started.get("schemaRegistryUrl");
    try {
      seeds.forEach(this::load);
    } catch (SamsaException e) {
      close();
      throw e;
    }
    return this;
  }

  /** Deletes a resource, even if a test has left its thread interrupted, which would abort the request. */
  void delete(String path) {
    boolean isInterrupted = Thread.interrupted();
    try {
      call("DELETE", path, null);
    } finally {
      if (isInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** Returns the token that the HTTP API requires, or an empty string if it requires none. */
  private String controlToken() {
    String token = System.getenv().getOrDefault("SAMSA_CONTROL_TOKEN", "");
    for (int i = 0; i < options.size(); i++) {
      String option = options.get(i);
      if (option.startsWith(CONTROL_TOKEN + "=")) token = option.split("=", 2)[1];
      else if (option.equals(CONTROL_TOKEN) && i + 1 < options.size()) token = options.get(i + 1);
    }
    return token;
  }

  private boolean hasOption(Pattern pattern) {
    return options.stream().anyMatch(pattern.asMatchPredicate());
  }

  /** Returns the pattern's first group, or null if there is no match. */
  private static String find(String text, Pattern pattern) {
    Matcher matcher = pattern.matcher(text);
    return matcher.find() ? matcher.group(1) : null;
  }

  private static String readUntil(BufferedReader output, Pattern lastLine) throws IOException {
    var text = new StringBuilder();
    for (String line; (line = output.readLine()) != null; ) {
      text.append(line).append('\n');
      if (lastLine.matcher(line).find()) return text.toString();
    }
    throw new SamsaException("samsa exited during startup; see stderr for the cause");
  }

  @Override
  public void close() {
    if (process == null) return;
    if (isIsolated) {
      String path = isolatedPath;
      process = null;
      isolatedPath = null;
      HOSTS.get(options).delete(path);
      return;
    }
    SHARED.remove(options, this);
    isShared = false;
    try {
      // On Windows, destroy() kills the broker. It also shuts down when its stdin is closed.
      if (process.supportsNormalTermination()) process.destroy();
      else process.getOutputStream().close();
      if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) process.destroyForcibly();
    } catch (IOException e) {
      process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    process = null;
  }

  /** Returns the {@code host:port} that clients connect to. */
  public String bootstrapServers() {
    requireStarted();
    return bootstrapServers;
  }

  private void requireStarted() {
    if (!isIsolated || bootstrapServers != null) return;
    throw new IllegalStateException("An isolated broker starts with its test. Use it in @BeforeEach or later, or call start()");
  }

  /** Returns the schema registry URL, or null without the option {@code "--schema-registry=0"}. */
  public String schemaRegistryUrl() {
    return schemaRegistryUrl;
  }

  /**
   * Returns client properties with short reconnect backoffs. With {@code "--tls"} or {@code "--user",
   * "alice:secret"}, they include the TLS settings and the first user's credentials. With a schema registry,
   * they include its URL.
   */
  public Map<String, Object> clientConfig() {
    requireStarted();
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
   * the {@link #resetMode} is not {@link Reset#ALL}.
   */
  public void reset() {
    call("POST", "/reset?keepTopics=" + (resetMode != Reset.ALL), null);
  }

  /** Saves all topics, records and groups, and returns an id for {@link #restore}. */
  public String snapshot() {
    return (String) call("POST", "/snapshots", null).get("id");
  }

  public void restore(String snapshot) {
    call("POST", "/snapshots/" + snapshot + "/restore", null);
  }

  /** Produces one record for each value. */
  public void produce(String topic, String... values) {
    produce(topic, Stream.of(values).map(value -> Map.of("value", value)).toList());
  }

  /**
   * Produces records such as {@code Map.of("key", "a", "value", Map.of("total", 12.5))}, with the schemas of the
   * topic's seed. A {@code byte[]} is written unchanged.
   */
  public void produce(String topic, List<? extends Map<String, ?>> records) {
    produce(topic, records, Map.of());
  }

  /** @param schemas the subjects to serialize with, as {@code "keySchema"} and {@code "valueSchema"} */
  public void produce(String topic, List<? extends Map<String, ?>> records, Map<String, ?> schemas) {
    Map<String, Object> body = new HashMap<>(schemas);
    body.put("records", records);
    call("POST", "/topics/" + name(topic) + "/records", Json.write(body));
  }

  /** Returns all records of a topic that are visible to consumers, by partition and offset. */
  public List<Message> records(String topic) {
    return readRecords(topic, false).map(Message::of).toList();
  }

  /** Like {@link #records}, with the exact bytes, and with keys and values decoded by their schemas. */
  public List<DecodedMessage> decodedRecords(String topic) {
    return readRecords(topic, true).map(DecodedMessage::of).toList();
  }

  private Stream<Map<String, Object>> readRecords(String topic, boolean decode) {
    String path = "/topics/" + name(topic) + "/records?decode=" + decode + "&max=" + PAGE_RECORDS;
    List<Map<String, Object>> records = new ArrayList<>();
    List<String> pages = new ArrayList<>(List.of(path));
    for (int i = 0; i < pages.size(); i++) {
      Map<String, Object> page = call("GET", pages.get(i), null);
      records.addAll(Json.objects(page.get("records")));
      for (Map<String, Object> next : Json.objects(page.getOrDefault("next", List.of()))) {
        pages.add(path + "&partition=" + next.get("partition") + "&from=" + next.get("from"));
      }
    }
    return records.stream().sorted(Comparator.comparing(record -> (Long) record.get("partition")));
  }

  /**
   * Returns the journal's requests of an API, such as {@code "Produce"}, with their responses. The maps use the
   * control API's field names: {@code "clientId"}, {@code "errors"}, {@code "request"} and so on.
   */
  public List<Map<String, Object>> requests(String api) {
    return Json.objects(call("GET", "/journal?all=true&api=" + name(api), null).get("entries"));
  }

  /** Returns the total consumer lag of a group, in records. */
  public long lag(String groupId) {
    Long lag = (Long) call("GET", "/groups/" + name(groupId) + "/offsets", null).get("lag");
    if (lag == null) {
      throw new IllegalStateException("The lag of group " + groupId + " is unknown: a partition has no leader");
    }
    return lag;
  }

  /** Returns the records of a share group, each with its state and delivery count. */
  public List<SharedMessage> shareRecords(String groupId) {
    String path = "/share-groups/" + name(groupId) + "/records?max=" + Integer.MAX_VALUE;
    return SharedMessage.listOf(call("GET", path, null));
  }

  /** Injects a fault that takes no parameters, such as {@code "down"}. */
  public Fault fault(String kind) {
    return fault(kind, Map.of());
  }

  /**
   * Injects a fault, which stays active until it is stopped or the test ends.
   *
   * <pre>{@code
   * samsa.fault("error", Map.of("api", "Produce", "error", "NOT_LEADER_OR_FOLLOWER", "times", 2));
   * }</pre>
   */
  public Fault fault(String kind, Map<String, ?> spec) {
    Map<String, Object> body = new HashMap<>(spec);
    body.put("kind", kind);
    return new Fault(this, call("POST", "/faults", Json.write(body)).get("id"));
  }

  /** Restarts the broker on the same port, keeping its data. */
  public void restart() {
    call("POST", "/restart", null);
  }

  /** Fences a transactional producer, as a second producer with the same id would. */
  public void fenceProducer(String transactionalId) {
    call("POST", "/transactions/" + name(transactionalId) + "/fence", null);
  }

  /** Starts a rebalance of a group, and returns the number of members. */
  public long rebalance(String groupId) {
    return (Long) call("POST", "/groups/" + name(groupId) + "/rebalance", null).get("members");
  }

  /** Removes all members of a group, as a session timeout would, and returns their number. */
  public long evict(String groupId) {
    return evict(groupId, Map.of());
  }

  /** Like {@link #evict(String)}, with the filters {@code memberId} and {@code clientId}. */
  public long evict(String groupId, Map<String, ?> members) {
    return (Long) call("POST", "/groups/" + name(groupId) + "/evict", Json.write(members)).get("members");
  }

  /** Makes a group consume all its records again, and returns the number of partitions. */
  public long redeliver(String groupId) {
    return redeliver(groupId, Map.of());
  }

  /** Like {@link #redeliver(String)}, with the filters {@code topic}, {@code partition} and {@code offset}. */
  public long redeliver(String groupId, Map<String, ?> records) {
    return (Long) call("POST", "/groups/" + name(groupId) + "/redeliver", Json.write(records)).get("partitions");
  }

  /**
   * Expires all acquisition locks of a share group.
   *
   * @return the number of expired locks
   */
  public long expireLocks(String groupId) {
    return (Long) call("POST", "/share-groups/" + name(groupId) + "/expire-locks", "{}").get("expired");
  }

  /** Advances the virtual clock. Requires {@code --clock virtual}. */
  public void advanceClock(Duration time) {
    call("POST", "/clock", Json.write(Map.of("advance", time.toMillis() + "ms")));
  }

  /** Waits until a topic has at least {@code count} records, and returns them. */
  public List<Message> waitForMessages(String topic, int count) {
    return Message.listOf(await("messages", Map.of("topic", topic, "count", count)));
  }

  /** Waits until a group has the given number of members. */
  public void waitForGroup(String groupId, int members) {
    await("group", Map.of("groupId", groupId, "members", members));
  }

  /** Waits until the members of a group fetch from all partitions of their topics. */
  public void waitForAssignment(String groupId) {
    await("assignment", Map.of("groupId", groupId));
  }

  /** Waits until a group has committed this offset, or a later one, in any partition of a topic. */
  public void waitForCommit(String groupId, String topic, long offset) {
    await("commit", Map.of("groupId", groupId, "topic", topic, "offset", offset));
  }

  /** Waits until a group has committed all records of a topic. */
  public void waitForProcessed(String groupId, String topic) {
    waitForProcessed(groupId, topic, Map.of());
  }

  /** @param options {@code "allowSkipped"} accepts records of this test that the group has skipped */
  public void waitForProcessed(String groupId, String topic, Map<String, ?> options) {
    Map<String, Object> spec = new HashMap<>(options);
    spec.putAll(Map.of("groupId", groupId, "topic", topic));
    await("processed", spec);
  }

  /**
   * Waits until every group with members has processed all records, and no transaction is open.
   *
   * @param groupIds groups that must have members (default: any one, if the test has written records)
   */
  public void waitForIdle(String... groupIds) {
    waitForIdle(groupIds.length == 0 ? Map.of() : Map.of("groups", List.of(groupIds)));
  }

  /** @param options {@code "groups"}, {@code "settleMs"} and {@code "allowSkipped"} */
  public void waitForIdle(Map<String, ?> options) {
    await("idle", new HashMap<>(options));
  }

  /**
   * Waits until {@code count} records of a share group are in the given state, and returns them.
   *
   * @param state {@code "available"}, {@code "acquired"}, {@code "acknowledged"} or {@code "archived"}
   */
  public List<SharedMessage> waitForShareRecords(String groupId, int count, String state) {
    Map<String, Object> spec = Map.of("groupId", groupId, "count", count, "state", state);
    return SharedMessage.listOf(await("share-records", spec));
  }

  /**
   * Waits for a completed request of an API. Requests made earlier in the test also count.
   *
   * @param match a filter by {@code "clientId"} or error, such as {@code Map.of("error",
   *   "UNKNOWN_MEMBER_ID")}
   * @return the request, in the format of {@link #requests}
   */
  public Map<String, Object> waitForRequest(String api, Map<String, ?> match) {
    Map<String, Object> spec = new HashMap<>(match);
    spec.put("api", api);
    return await("request", spec);
  }

  Map<String, Object> await(String what, Map<String, Object> spec) {
    Map<String, Object> body = new HashMap<>(spec);
    body.put("timeoutMs", timeout.toMillis());
    return call("POST", "/wait/" + what, Json.write(body));
  }

  /**
   * Sends a request to the control API, which is described at {@code /openapi.json}.
   *
   * @param json the body, or null
   * @return the parsed response: maps, lists, strings, longs and so on
   * @throws SamsaException if the request fails; after a timeout, the message describes the actual state
   */
  public Map<String, Object> call(String method, String path, String json) {
    return send(method, path, json, "application/json");
  }

  private Map<String, Object> send(String method, String path, String body, String mediaType) {
    var request = HttpRequest.newBuilder(URI.create(url + path));
    String token = controlToken();
    if (!token.isEmpty()) request.header("Authorization", "Bearer " + token);
    if (body == null) request.method(method, BodyPublishers.noBody());
    else {
      request.header("Content-Type", mediaType);
      request.method(method, BodyPublishers.ofString(body));
    }
    HttpResponse<String> response;
    try {
      response = HTTP.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new SamsaException(method + " " + path, e);
    }
    Map<String, Object> result = Json.object(Json.read(response.body()));
    if (response.statusCode() == 200) return result;
    Map<String, Object> error = Json.object(result.get("error"));
    throw new SamsaException((String) error.get("message"), (String) error.get("code"));
  }

  private static String name(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
