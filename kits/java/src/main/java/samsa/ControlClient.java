package samsa;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The HTTP client of a control API.
 *
 * @param token empty if the API requires none
 */
record ControlClient(String url, String token) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(ProxySelector.of(null))
          .build();

  Map<String, Object> call(String method, String path, String json) {
    return send(method, path, json, "application/json");
  }

  /** Sends a request without a body, even if a test has left its thread interrupted, which would abort it. */
  Map<String, Object> cleanUp(String method, String path) {
    boolean isInterrupted = Thread.interrupted();
    try {
      return call(method, path, null);
    } finally {
      if (isInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** Runs the checks of a test's end. Ignores other errors, because the process may have exited. */
  void checkTests() {
    try {
      printWarnings(cleanUp("POST", "/check"));
    } catch (SamsaException e) {
      if ("TEST_WARNINGS".equals(e.code)) throw e;
    }
  }

  Map<String, Object> send(String method, String path, String body, String mediaType) {
    var request = HttpRequest.newBuilder(URI.create(url + path));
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

  static String name(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  static String query(Map<String, ?> parameters) {
    return parameters.entrySet().stream()
        .map(each -> name(each.getKey()) + "=" + name(String.valueOf(each.getValue())))
        .collect(Collectors.joining("&", "?", ""));
  }

  static Map<String, Object> await(ControlApi api, String what, Map<String, ?> spec) {
    Map<String, Object> body = Json.merge(Map.of("timeoutMs", api.timeout().toMillis()), spec);
    return printWarnings(api.call("POST", "/wait/" + what, Json.write(body)));
  }

  /** Prints the warnings of a response to standard error, like the report, and returns the response. */
  static Map<String, Object> printWarnings(Map<String, Object> response) {
    if (response.get("warnings") instanceof List<?> warnings) {
      for (Object warning : warnings) System.err.println("samsa warning: " + warning);
    }
    return response;
  }
}
