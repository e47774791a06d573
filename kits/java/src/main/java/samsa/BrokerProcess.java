package samsa;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A running {@code samsa start}. It exits with the JVM. */
final class BrokerProcess {
  private static final Pattern PROJECT = Pattern.compile("--project(=.*)?", Pattern.DOTALL);
  private static final long STOP_TIMEOUT_SECONDS = 10;

  final ControlClient control;
  final String bootstrapServers;
  /** Null without a schema registry. */
  final String schemaRegistryUrl;
  /** TLS and SASL client properties. */
  final Map<String, Object> login = new HashMap<>();
  private final List<String> options;
  private final Process process;

  /** Starts the process, and waits until the broker is ready. */
  BrokerProcess(List<String> options) {
    this.options = options;
    String executable = Executable.find();
    process = launch(executable);
    try {
      Map<String, Object> ready = awaitReady(executable);
      bootstrapServers = (String) ready.get("bootstrapServers");
      schemaRegistryUrl = (String) ready.get("schemaRegistryUrl");
      String token = Objects.toString(ready.get("controlToken"), "");
      control = new ControlClient((String) ready.get("controlUrl"), token);
      List<Map<String, Object>> logins = Json.objects(ready.get("logins"));
      if (!logins.isEmpty()) readLogin(Path.of((String) logins.get(0).get("properties")));
    } catch (IOException e) {
      stop();
      throw new UncheckedIOException(e);
    } catch (SamsaException e) {
      stop();
      throw e;
    }
  }

  private Process launch(String executable) {
    List<String> command = new ArrayList<>(List.of(executable, "start", "--json", "--memory"));
    command.addAll(List.of("--port", "0", "--control-port", "0"));
    String profile = System.getenv().getOrDefault("SAMSA_PROFILE", "");
    if (!hasProject()) command.addAll(List.of("--profile", profile.isEmpty() ? "fast" : profile));
    command.addAll(List.of("--log-level", "warn", "--exit-with-parent"));
    command.addAll(options);
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("SAMSA_STOP_ON_EOF", "1");
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(Executable.describeFailure(executable), e);
    }
  }

  private void readLogin(Path path) throws IOException {
    var properties = new Properties();
    try (var file = Files.newInputStream(path)) {
      properties.load(file);
    }
    properties.forEach((name, value) -> login.put((String) name, value));
  }

  void stop() {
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
  }

  private boolean hasProject() {
    return options.stream().anyMatch(PROJECT.asMatchPredicate()) && !options.contains("--no-project");
  }

  /** Returns the fields of the line that {@code samsa start --json} prints. */
  private Map<String, Object> awaitReady(String executable) throws IOException {
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    String line = output.lines().filter(BrokerProcess::isResult).findFirst().orElse(null);
    if (line == null) throw explainExit(executable);
    Map<String, Object> result = Json.object(Json.read(line));
    VersionCheck.require(executable, (String) result.get("version"));
    if ("ready".equals(result.get("status"))) return result;
    throw new SamsaException("Cannot start samsa: " + result.get("message"));
  }

  /** Returns false for other output, which a wrapper script or a preloaded module can print first. */
  private static boolean isResult(String line) {
    try {
      return Json.read(line) instanceof Map<?, ?> map && map.containsKey("status") && map.containsKey("version");
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Explains an exit without a result: the executable predates {@code --json}, cannot run, or has crashed. */
  private SamsaException explainExit(String executable) throws IOException {
    String version = VersionCheck.query(executable);
    VersionCheck.require(executable, version);
    int code;
    try {
      code = process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new SamsaException("Interrupted while waiting for " + executable + " to exit");
    }
    return new SamsaException(
        executable + " exited with code " + code + " during startup. With --version, it prints: " + version);
  }
}
