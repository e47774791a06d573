package samsa;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rejects an executable of an older minor release than the kit. A newer one supports every call of the kit. */
final class VersionCheck {
  private static final Pattern MINOR_RELEASE = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.");

  private VersionCheck() {}

  /** Returns the output of {@code --version}, or the error of an executable that cannot run. */
  static String query(String executable) throws IOException {
    Process process = new ProcessBuilder(executable, "--version").redirectErrorStream(true).start();
    try (var output = process.getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  static void require(String executable, String found) {
    String kitVersion = Samsa.class.getPackage().getImplementationVersion();
    // The kit has a version only if it runs from its jar.
    if (kitVersion == null) return;
    int[] release = minorRelease(found);
    if (release.length > 0 && Arrays.compare(release, minorRelease(kitVersion)) < 0) {
      throw new SamsaException(
          "The kit has version " + kitVersion + ", but " + executable + " has the older version " + found + ". "
              + Executable.INSTALL_ADVICE);
    }
  }

  /** Returns the major and the minor number, or an empty array if the text is not a version. */
  private static int[] minorRelease(String version) {
    Matcher match = MINOR_RELEASE.matcher(version);
    if (!match.lookingAt()) return new int[0];
    return new int[] {Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2))};
  }
}
