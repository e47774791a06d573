package samsa;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** @param topic the default topic of JSONL and CSV records */
record Seed(String content, String mediaType, String topic) {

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
          default -> throw new SamsaException(
              file + ": the name of a seed file must end in .yaml, .yml, .json, .jsonl, .ndjson, .csv, .tsv");
        };
    try {
      return new Seed(Files.readString(file), mediaType, name.substring(0, dot));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the seed file " + file + " as UTF-8", e);
    }
  }
}
