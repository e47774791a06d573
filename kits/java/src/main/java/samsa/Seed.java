package samsa;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * @param content null if the file is too large or is not UTF-8 text
 * @param topic the default topic of JSONL and CSV records
 * @param file null for an inline seed
 */
record Seed(String content, String mediaType, String topic, Path file) {
  /** The largest request that the control API accepts. */
  private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;

  static Seed read(Path file) {
    String name = file.getFileName().toString();
    int dot = Math.max(0, name.lastIndexOf('.'));
    String mediaType =
        switch (name.substring(dot).toLowerCase(Locale.ROOT)) {
          case ".yaml", ".yml" -> "application/yaml";
          case ".json" -> "application/json";
          case ".jsonl", ".ndjson" -> "application/jsonl";
          case ".csv" -> "text/csv";
          case ".tsv" -> "text/tab-separated-values";
          default -> null;
        };
    try {
      boolean isText = mediaType != null && !Files.isDirectory(file) && Files.size(file) <= MAX_BODY_BYTES;
      return new Seed(isText ? Files.readString(file) : null, mediaType, name.substring(0, dot), file);
    } catch (CharacterCodingException e) {
      return new Seed(null, null, null, file);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the seed file " + file, e);
    }
  }

  boolean isClone() {
    return file != null && Files.isDirectory(file);
  }

  boolean hasSameText(Seed other) {
    return equals(new Seed(other.content, other.mediaType, other.topic, file));
  }

  private boolean fitsOneRequest() {
    return content != null && content.getBytes(StandardCharsets.UTF_8).length <= MAX_BODY_BYTES;
  }

  /** Sends the seed in one request. Returns false if it needs {@link #upload} instead. */
  boolean trySend(ControlClient control) {
    if (!fitsOneRequest()) return false;
    try {
      control.send("POST", "/seed?topic=" + ControlClient.name(topic), content, mediaType);
      return true;
    } catch (SamsaException e) {
      if (!"SEED_NAMES_FILES".equals(e.code)) throw e;
      return false;
    }
  }

  /** Runs {@code samsa seed}, which accepts every seed but takes longer than a request. */
  void upload(String controlUrl, String controlToken) {
    String name = file == null ? "-" : file.toString();
    var builder = new ProcessBuilder(Executable.find(), "seed", "--control", controlUrl, "--", name);
    builder.environment().put("SAMSA_CONTROL_TOKEN", controlToken);
    try {
      Process process = builder.redirectErrorStream(true).start();
      try (var input = process.getOutputStream()) {
        if (file == null) input.write(content.getBytes(StandardCharsets.UTF_8));
      }
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) throw new SamsaException(output.strip());
    } catch (IOException | InterruptedException e) {
      throw new SamsaException("Failed to run samsa seed " + name, e);
    }
  }
}
