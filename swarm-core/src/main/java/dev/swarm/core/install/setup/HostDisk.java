package dev.swarm.core.install.setup;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file system that holds one of a host's directories.
 *
 * @param noexec whether its mount options forbid running programs
 */
public record HostDisk(String directory, long freeMib, boolean noexec) {
  /** Receives the copy of every archive. */
  private static final String STAGING = "/opt";

  private static final String PACKAGES = "/usr/lib";

  /** For the Raft log, which may be on any of the disks. */
  private static final long RESERVE_MIB = 256;

  private static final Pattern DESCRIPTION = Pattern.compile("(\\S+) (\\d{1,18})(?: (\\S+))?");

  /** Parses the directory, its free MiB, and its mount options if they are known. */
  public static Optional<HostDisk> parse(String text) {
    Matcher parts = DESCRIPTION.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    boolean noexec = ("," + parts.group(3) + ",").contains(",noexec,");
    return Optional.of(new HostDisk(parts.group(1), Long.parseLong(parts.group(2)), noexec));
  }

  /** Returns why this disk prevents the installation. */
  Optional<String> obstacle(Distribution archive) {
    boolean isHome =
        directory.equals(archive.format() == Distribution.Format.DEB ? PACKAGES : STAGING);
    if (directory.equals(PACKAGES) && !isHome) {
      return Optional.empty();
    }
    if (isHome && noexec) {
      return Optional.of(
          directory
              + " is mounted with noexec, so Swarm could not run: remove that option, also from"
              + " /etc/fstab");
    }
    // The archive and its unpacked files exist at the same time.
    long needed = RESERVE_MIB + (isHome || directory.equals(STAGING) ? 2 * archive.sizeMib() : 0);
    return freeMib >= needed
        ? Optional.empty()
        : Optional.of(
            "%s has %d MiB free, but the installation needs %d MiB: free some space"
                .formatted(directory, freeMib, needed));
  }
}
