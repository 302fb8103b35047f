package dev.swarm.core.install.setup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A build of Swarm for one Linux platform.
 *
 * @param name its name for messages
 * @param glibcMinor N if its binaries need glibc 2.N
 * @param sizeMib the size of its unpacked files
 */
public record Distribution(
    String name, Format format, String version, String cpu, int glibcMinor, long sizeMib) {
  /** How a distribution is packed. */
  public enum Format {
    TAR(".tar.gz"),
    DEB(".deb");

    private final String suffix;

    Format(String suffix) {
      this.suffix = suffix;
    }
  }

  /** Returns the first distribution that has one of the formats and runs on the host. */
  public static Optional<Distribution> choose(
      List<Distribution> offered, HostPlatform host, Set<Format> formats) {
    return offered.stream().filter(each -> each.mismatch(host, formats).isEmpty()).findFirst();
  }

  /** Explains why {@link #choose} has found nothing. */
  public static String explainMismatch(
      List<Distribution> offered, HostPlatform host, Set<Format> formats) {
    if (!host.system().equals("Linux")) {
      return "a node needs Linux, but the host runs " + host.system();
    }
    if (host.glibcMinor() == 0) {
      return "Swarm needs glibc, but the host has another C library: use a system such as Debian";
    }
    String causes =
        offered.isEmpty()
            ? "this client does not include the daemon"
            : offered.stream()
                .map(each -> each.name + " " + each.mismatch(host, formats).orElse("matches"))
                .collect(Collectors.joining("; "));
    Format wanted = formats.contains(Format.TAR) ? Format.TAR : Format.DEB;
    return "no archive matches the host (%s): add --archive with a %s file for %s that runs with glibc 2.%d"
        .formatted(causes, wanted.suffix, host.cpu(), host.glibcMinor());
  }

  /** Returns an error message unless this is one of a swarm's versions, or those are unknown. */
  public Optional<String> versionMismatch(List<String> swarmVersions) {
    return swarmVersions.isEmpty() || swarmVersions.contains(version)
        ? Optional.empty()
        : Optional.of(
            "%s has version %s, but the swarm runs %s: use --archive with the swarm's version"
                .formatted(name, version, String.join(" and ", swarmVersions)));
  }

  private Optional<String> mismatch(HostPlatform host, Set<Format> formats) {
    if (!host.system().equals("Linux") || !cpu.equals(host.cpu())) {
      return Optional.of("is for " + cpu);
    }
    if (glibcMinor > host.glibcMinor()) {
      return Optional.of("needs glibc 2." + glibcMinor);
    }
    if (!formats.contains(format)) {
      return Optional.of(format == Format.DEB ? "is a Debian package" : "is not a Debian package");
    }
    return Optional.empty();
  }
}
