package samsa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectTest {
  @Test
  void aCloneWithSchemasEnablesTheRegistry(@TempDir Path clone) throws IOException {
    String text =
        """
        {"format": "samsa-clone", "version": 1, "createdAt": "", "topics": [], "groups": [],
        "subjects": [{"name": "a-value", "compatibility": "NONE", "versions": [
        {"version": 1, "id": 7, "schemaType": "AVRO", "schema": "\\"int\\"", "references": []}]}]}
        """;
    Files.writeString(clone.resolve("clone.json"), text);
    try (Samsa samsa = new Samsa().seed(clone).start()) {
      assertNotNull(samsa.schemaRegistryUrl());
    }
  }

  @Test
  void usesAProjectFile(@TempDir Path directory) throws IOException {
    String text =
        "{ profile: ci, tls: true, users: { ada: secret }, schemaRegistry: true, seed: { topics: { own: { records: [{ value: a }] } } } }";
    Path file = Files.writeString(directory.resolve("samsa.config.yaml"), text);
    try (Samsa samsa = new Samsa("--project", file.toString()).start()) {
      assertEquals("ci", samsa.call("GET", "/health", null).get("profile"));
      assertEquals(1, samsa.records("own").size());
      assertEquals("SASL_SSL", samsa.clientConfig().get("security.protocol"));
      assertNotNull(samsa.schemaRegistryUrl());
    }
  }
}
