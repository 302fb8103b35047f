package dev.swarm.core.install.doctor;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version number of an external program or of the kernel. */
record SoftwareVersion(int major, int minor, int patch) {
  private static final Pattern NUMBER =
      Pattern.compile("(\\d{1,6})\\.(\\d{1,6})(?:\\.(\\d{1,6}))?");

  static Optional<SoftwareVersion> in(String text) {
    Matcher found = NUMBER.matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    return Optional.of(
        new SoftwareVersion(
            Integer.parseInt(found.group(1)),
            Integer.parseInt(found.group(2)),
            found.group(3) == null ? 0 : Integer.parseInt(found.group(3))));
  }

  boolean isBefore(SoftwareVersion other) {
    if (major != other.major) {
      return major < other.major;
    }
    return minor != other.minor ? minor < other.minor : patch < other.patch;
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
