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
