package samsa;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** The samsa executable that is bundled in a platform-specific jar. */
final class Executable {
  static final String INSTALL_ADVICE =
      "Run \"npm run kit -- java\" in a checkout of samsa, use a Maven repository that includes this platform,"
          + " or put a current samsa executable on the PATH. After a change to the repository, delete Maven's copy,"
          + " ~/.m2/repository/samsa, or run Gradle with --refresh-dependencies.";
  private static final String PROPERTY = "samsa.executable";
  /** The dynamic loaders that the Linux executables need, relative to the root. Alpine has musl's instead. */
  private static final Map<String, String> GLIBC_LOADERS =
      Map.of("linux-x64", "lib64/ld-linux-x86-64.so.2", "linux-arm64", "lib/ld-linux-aarch64.so.1");
  private static final String ON_PATH = "samsa";
  private static final String PLATFORM = platform(System.getProperty("os.name"), System.getProperty("os.arch"));
  private static final String NAME = PLATFORM.startsWith("win32") ? "samsa.exe" : "samsa";
  private static final boolean LACKS_GLIBC = lacksGlibc(PLATFORM, Path.of("/"));
  private static final Duration CACHE_RETENTION = Duration.ofDays(30);
  private static final String FOLDER = resourceFolder();
  private static final String RESOURCE = FOLDER + NAME;

  private static Path temporary;

  private Executable() {}

  /** Returns the release's name of a platform, such as {@code darwin-arm64}. */
  static String platform(String osName, String osArch) {
    String system = osName.toLowerCase(Locale.ROOT);
    if (system.startsWith("windows")) system = "win32";
    if (system.startsWith("mac")) system = "darwin";
    return switch (osArch) {
      case "amd64", "x86_64" -> system + "-x64";
      case "aarch64" -> system + "-arm64";
      default -> system + "-" + osArch;
    };
  }

  static boolean lacksGlibc(String platform, Path root) {
    String loader = GLIBC_LOADERS.get(platform);
    return loader != null && !Files.exists(root.resolve(loader));
  }

  private static String resourceFolder() {
    String folder = "/samsa/bin/" + PLATFORM + "/";
    if (PLATFORM.startsWith("linux") || Executable.class.getResource(folder + NAME) != null) return folder;
    // macOS and Windows on Arm emulate x64, so the JVM and the executable can have different architectures.
    return folder.replaceFirst("-.*", PLATFORM.endsWith("-x64") ? "-arm64/" : "-x64/");
  }

  /** Explains why a result of {@link #find} cannot be started. */
  static String describeFailure(String executable) {
    if (executable.equals(System.getProperty(PROPERTY))) return "Cannot run -D" + PROPERTY + "=" + executable;
    if (!ON_PATH.equals(executable)) return "Cannot run " + executable + ". Select another with -D" + PROPERTY;
    if (LACKS_GLIBC) {
      return "The bundled samsa executable needs glibc, and the PATH has no other."
          + " Install Node, and samsa's npm package with \"npm install --global\".";
    }
    return "Neither the class path nor the PATH has a samsa executable for " + PLATFORM + ". " + INSTALL_ADVICE;
  }

  /** Returns the configured executable, or else the bundled one, or else a name to look up on the PATH. */
  static String find() {
    String configured = System.getProperty(PROPERTY, "");
    if (!configured.isEmpty()) return configured;
    if (LACKS_GLIBC || Executable.class.getResource(RESOURCE) == null) return ON_PATH;
    try (InputStream content = Executable.class.getResourceAsStream(RESOURCE)) {
      Path cache = Path.of(System.getProperty("user.home"), ".cache", "samsa");
      return unpacked(content, checksum(), cache).toString();
    } catch (IOException e) {
      // The home directory may be missing or read-only.
      return unpackedTemporarily().toString();
    }
  }

  /** Unpacks the executable into a private directory, which is deleted when the JVM exits. */
  private static synchronized Path unpackedTemporarily() {
    if (temporary != null) return temporary;
    try (InputStream content = Executable.class.getResourceAsStream(RESOURCE)) {
      Path file = Files.createTempDirectory("samsa").resolve(NAME);
      file.getParent().toFile().deleteOnExit();
      file.toFile().deleteOnExit();
      unpack(content, file);
      temporary = file;
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot unpack the samsa executable", e);
    }
  }

  /**
   * Unpacks the executable unless this build is already cached.
   *
   * @param cache holds a directory per build; builds unused for 30 days are deleted
   */
  static Path unpacked(InputStream content, String build, Path cache) throws IOException {
    Path file = cache.resolve(build).resolve(NAME);
    if (!Files.exists(file)) {
      deleteUnused(cache);
      unpack(content, file);
    }
    file.toFile().setLastModified(System.currentTimeMillis());
    return file;
  }

  private static void unpack(InputStream content, Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Path unfinished = Files.createTempFile(file.getParent(), "samsa", ".unfinished");
    Files.copy(content, unfinished, StandardCopyOption.REPLACE_EXISTING);
    if (!unfinished.toFile().setExecutable(true)) {
      throw new IOException("Cannot make " + unfinished + " executable");
    }
    // Another process may be unpacking the same build concurrently.
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void deleteUnused(Path cache) {
    long oldest = System.currentTimeMillis() - CACHE_RETENTION.toMillis();
    File[] builds = cache.toFile().listFiles();
    if (builds == null) return;
    for (File build : builds) {
      File file = new File(build, NAME);
      if (file.lastModified() < oldest && file.delete()) build.delete();
    }
  }

  private static String checksum() throws IOException {
    try (InputStream text = Executable.class.getResourceAsStream(FOLDER + "sha256")) {
      return new String(text.readAllBytes(), StandardCharsets.US_ASCII).trim();
    }
  }
}
