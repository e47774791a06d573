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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Kafka broker for the tests of a class. It has nothing in it but the seed when a test begins.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final Samsa samsa = new Samsa().topics("orders", "payments");
 * }</pre>
 *
 * <p>Outside of JUnit, {@link #start} it and {@link #close} it.
 */
public final class Samsa
    implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, AutoCloseable {
  private static final Pattern CONTROL_URL = Pattern.compile("control API is at (\\S+)");
  private static final String CONTROL_TOKEN = "--control-token";
  private static final String REGISTRY = "--schema-registry";
  private static final Pattern REGISTRY_URL = Pattern.compile("schema registry is at (\\S+)");
  /** How a broker with {@code --tls} or {@code --user} names the file by which clients get in. */
  private static final Pattern LOGIN = Pattern.compile("in with (.*)$");
  private static final Pattern SECURED = Pattern.compile("--(tls|users?)(=.*)?", Pattern.DOTALL);
  private static final long STOPPING_SECONDS = 10;

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(ProxySelector.of(null))
          .build();
  private final List<String> options;
  private final List<String> seeds = new ArrayList<>();
  private Duration timeout = Duration.ofSeconds(10);
  /** Classes that use it now: nested ones do while the outer one does. */
  private int users;
  private Process process;
  private String url;
  private String bootstrapServers;
  private String schemaRegistryUrl;
  /** What clients need to get in, by Kafka's names. */
  private final Map<String, Object> login = new HashMap<>();

  /** @param options more of {@code samsa start}, such as {@code "--clock", "virtual"} */
  public Samsa(String... options) {
    this.options = List.of(options);
  }

  /** Topics that each test begins with, without records. */
  public Samsa topics(String... names) {
    for (String name : names) seed(Json.write(Map.of("topics", Map.of(name, Map.of()))));
    return this;
  }

  /** Topics, records and offsets that each test begins with, as JSON. */
  public Samsa seed(String json) {
    seeds.add(json);
    if (process != null) call("POST", "/seed", json);
    return this;
  }

  /** How long to wait for anything: 10 seconds by default. */
  public Samsa timeout(Duration timeout) {
    this.timeout = timeout;
    return this;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (users++ == 0) start();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (process == null) throw new IllegalStateException("the field with Samsa has to be static");
    reset();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (--users == 0) close();
  }

  public Samsa start() {
    List<String> command = new ArrayList<>(List.of(Executable.find(), "start", "--memory"));
    command.addAll(List.of("--port", "0", "--control-port", "0", "--profile", "test"));
    command.addAll(List.of("--log-level", "warn", "--exit-with-parent"));
    command.addAll(options);
    try {
      process =
          new ProcessBuilder(command)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      BufferedReader output = process.inputReader();
      boolean hasRegistry = options.stream().anyMatch(option -> option.startsWith(REGISTRY));
      schemaRegistryUrl = hasRegistry ? read(output, REGISTRY_URL) : null;
      url = read(output, CONTROL_URL);
      login.clear();
      if (options.stream().anyMatch(option -> SECURED.matcher(option).matches())) {
        var properties = new Properties();
        try (var file = Files.newInputStream(Path.of(read(output, LOGIN)))) {
          properties.load(file);
        }
        properties.forEach((name, value) -> login.put((String) name, value));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bootstrapServers = (String) call("GET", "/health", null).get("bootstrapServers");
    for (String seed : seeds) call("POST", "/seed", seed);
    return this;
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

  private static String read(BufferedReader output, Pattern pattern) throws IOException {
    for (String line; (line = output.readLine()) != null; ) {
      Matcher matcher = pattern.matcher(line);
      if (matcher.find()) return matcher.group(1);
    }
    throw new SamsaException("samsa has ended; stderr says why");
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOPPING_SECONDS, TimeUnit.SECONDS)) process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    process = null;
  }

  /** What clients connect to: {@code host:port}. */
  public String bootstrapServers() {
    return bootstrapServers;
  }

  /** Where the schema registry is, with the option {@code "--schema-registry=0"}; null without. */
  public String schemaRegistryUrl() {
    return schemaRegistryUrl;
  }

  /**
   * Settings for clients, with which they come back at once when the broker does. With {@code "--tls"} and
   * {@code "--user", "alice:secret"} they also have what lets that user in, the first one of several.
   * With a schema registry, they have its address for serialisers.
   */
  public Map<String, Object> clientConfig() {
    var config = new HashMap<>(login);
    config.put("bootstrap.servers", bootstrapServers);
    if (schemaRegistryUrl != null) config.put("schema.registry.url", schemaRegistryUrl);
    config.put("reconnect.backoff.ms", 20);
    config.put("reconnect.backoff.max.ms", 500);
    config.put("retry.backoff.ms", 20);
    return Map.copyOf(config);
  }

  /** Goes back to the seed while clients stay connected. Faults end. */
  public void reset() {
    call("POST", "/reset", null);
  }

  /** @return an id by which {@link #restore} finds all topics, records and groups of now */
  public String snapshot() {
    return (String) call("POST", "/snapshots", null).get("id");
  }

  public void restore(String snapshot) {
    call("POST", "/snapshots/" + snapshot + "/restore", null);
  }

  /** Produces one record for each value. */
  public void produce(String topic, String... values) {
    List<?> records = Stream.of(values).map(value -> Map.of("value", value)).toList();
    call("POST", "/topics/" + name(topic) + "/records", Json.write(Map.of("records", records)));
  }

  /** What consumers see of a topic. */
  public List<Message> records(String topic) {
    return Message.listOf(call("GET", "/topics/" + name(topic) + "/records", null));
  }

  /**
   * The latest requests of an API, such as {@code "Produce"}, with their answers. They are maps with
   * the names of the HTTP API: {@code "clientId"}, {@code "errors"}, {@code "request"} and so on.
   */
  public List<Map<String, Object>> requests(String api) {
    return Json.objects(call("GET", "/journal?api=" + name(api), null).get("entries"));
  }

  /** How many records a group still has to read. */
  public long lag(String groupId) {
    return (Long) call("GET", "/groups/" + name(groupId) + "/offsets", null).get("lag");
  }

  /** What a share group has to read or has read, each record with its state and delivery count. */
  public List<SharedMessage> shareRecords(String groupId) {
    return SharedMessage.listOf(call("GET", "/share-groups/" + name(groupId) + "/records", null));
  }

  /** As {@link #fault(String, Map)}, for what needs no more than its name: {@code "down"}. */
  public Fault fault(String kind) {
    return fault(kind, Map.of());
  }

  /**
   * Has something go wrong, until it is stopped or the test ends.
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

  /** Stops the broker and starts it again, with its data and on the same port. */
  public void restart() {
    call("POST", "/restart", null);
  }

  /** Does what a second producer with the same id would do to the first. */
  public void fenceProducer(String transactionalId) {
    call("POST", "/transactions/" + name(transactionalId) + "/fence", null);
  }

  /**
   * Takes all records from the members of a share group that have acquired them, as when their locks run out.
   *
   * @return how many
   */
  public long expireLocks(String groupId) {
    return (Long) call("POST", "/share-groups/" + name(groupId) + "/expire-locks", "{}").get("expired");
  }

  /** Moves the clock on, if it was started with {@code --clock virtual}. */
  public void advanceClock(Duration time) {
    call("POST", "/clock", Json.write(Map.of("advance", time.toMillis() + "ms")));
  }

  /** @return the records of a topic, when there are so many or more */
  public List<Message> waitForMessages(String topic, int count) {
    return Message.listOf(await("messages", Map.of("topic", topic, "count", count)));
  }

  /** Waits until a group has so many members. */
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

  /** Waits until a group has handled and committed all that there is in a topic. */
  public void waitForProcessed(String groupId, String topic) {
    await("processed", Map.of("groupId", groupId, "topic", topic));
  }

  /**
   * Waits until records of a share group have a state.
   *
   * @param state {@code "available"}, {@code "acquired"}, {@code "acknowledged"} or {@code "archived"}
   */
  public List<SharedMessage> waitForShareRecords(String groupId, int count, String state) {
    Map<String, Object> spec = Map.of("groupId", groupId, "count", count, "state", state);
    return SharedMessage.listOf(await("share-records", spec));
  }

  /**
   * Waits until a request of an API was answered; earlier ones of the test count.
   *
   * @param match which one: {@code Map.of("error", "UNKNOWN_MEMBER_ID")}, or with a {@code "clientId"}
   * @return the request, as {@link #requests} has it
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
   * Any request of the HTTP API, which describes itself at {@code /openapi.json}.
   *
   * @param json the body, or null
   * @return the answer: maps, lists, strings, longs and so on
   * @throws SamsaException with what the broker says, which is what it has seen if a wait was in vain
   */
  public Map<String, Object> call(String method, String path, String json) {
    var request = HttpRequest.newBuilder(URI.create(url + path));
    String token = controlToken();
    if (!token.isEmpty()) request.header("Authorization", "Bearer " + token);
    if (json == null) request.method(method, BodyPublishers.noBody());
    else {
      request.header("Content-Type", "application/json");
      request.method(method, BodyPublishers.ofString(json));
    }
    HttpResponse<String> response;
    try {
      response = http.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new SamsaException(method + " " + path, e);
    }
    Map<String, Object> answer = Json.object(Json.read(response.body()));
    if (response.statusCode() == 200) return answer;
    throw new SamsaException((String) Json.object(answer.get("error")).get("message"));
  }

  private static String name(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
