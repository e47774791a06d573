package samsa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecutableTest {
  @TempDir Path cache;

  private Path unpacked(String build, String content) throws IOException {
    return Executable.unpacked(new ByteArrayInputStream(content.getBytes()), build, cache);
  }

  @Test
  void platformsHaveTheNamesOfTheRelease() {
    assertEquals("linux-arm64", Executable.platform("Linux", "aarch64"));
    assertEquals("darwin-arm64", Executable.platform("Mac OS X", "aarch64"));
    assertEquals("win32-x64", Executable.platform("Windows 11", "amd64"));
  }

  @Test
  void linuxNeedsTheLoaderOfGlibc(@TempDir Path root) throws IOException {
    assertTrue(Executable.lacksGlibc("linux-x64", root));
    assertFalse(Executable.lacksGlibc("darwin-arm64", root));
    Files.createFile(Files.createDirectory(root.resolve("lib64")).resolve("ld-linux-x86-64.so.2"));
    assertFalse(Executable.lacksGlibc("linux-x64", root));
  }

  @Test
  void aBuildIsUnpackedOnce() throws IOException {
    Path file = unpacked("a", "first");
    assertTrue(Files.isExecutable(file));
    assertEquals(file, unpacked("a", "second"));
    assertEquals("first", Files.readString(file));
  }

  @Test
  void unusedBuildsAreDeletedWhenAnotherIsUnpacked() throws IOException {
    Path used = unpacked("a", "used");
    Path unused = unpacked("b", "unused");
    assertTrue(unused.toFile().setLastModified(0));
    unpacked("a", "used");
    assertTrue(Files.exists(unused));
    unpacked("c", "new");
    assertTrue(Files.exists(used));
    assertFalse(Files.exists(unused.getParent()));
  }
}
