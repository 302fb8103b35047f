package dev.swarm.core.install.setup;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The properties of a host that decide which binaries it can run.
 *
 * @param system the output of {@code uname -s}
 * @param cpu Docker's name for the architecture, such as "amd64"
 * @param glibcMinor N for glibc 2.N; 0 if the host has another C library
 */
public record HostPlatform(String system, String cpu, int glibcMinor) {
  private static final Pattern DESCRIPTION =
      Pattern.compile("([\\w.-]+) (\\w+)(?: glibc 2\\.(\\d{1,4}))?.*");

  /**
   * Parses the output of {@code uname -sm}, followed by that of {@code getconf GNU_LIBC_VERSION}.
   */
  public static Optional<HostPlatform> parse(String text) {
    Matcher parts = DESCRIPTION.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String cpu =
        switch (parts.group(2)) {
          case "x86_64" -> "amd64";
          case "aarch64" -> "arm64";
          default -> parts.group(2);
        };
    int glibcMinor = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
    return Optional.of(new HostPlatform(parts.group(1), cpu, glibcMinor));
  }
}
