package dev.swarm.core.operation.backup;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import java.util.List;
import java.util.Set;

/**
 * Lists the host paths that belong to a machine and not to an application. A restore must not
 * replace them unless a label asks for that.
 */
final class SystemPaths {
  private static final List<String> TREES =
      List.of(
          "/bin",
          "/boot",
          "/etc",
          "/lib",
          "/lib64",
          "/opt/swarm",
          "/sbin",
          "/tmp",
          "/usr/bin",
          "/usr/lib",
          "/usr/lib64",
          "/usr/libexec",
          "/usr/local/bin",
          "/usr/local/sbin",
          "/usr/sbin",
          "/var/cache",
          "/var/lib/containerd",
          "/var/lib/containers",
          "/var/lib/swarm",
          "/var/lock",
          "/var/log",
          "/var/tmp");

  /**
   * These directories are system paths, but the paths below them are not, because applications keep
   * data there, as in /var/lib/postgresql.
   */
  private static final Set<String> PARENTS =
      Set.of("/usr", "/usr/local", "/usr/share", "/var", "/var/lib");

  private SystemPaths() {}

  static boolean includes(String path) {
    HostPathMount mount = new HostPathMount(path, true, false);
    return !HostData.isData(mount)
        || PARENTS.contains(path)
        || TREES.stream().anyMatch(mount::isInside);
  }

  /** Whether the path has a user's login keys. A directory inside a home is ordinary data. */
  static boolean isHome(String path) {
    return path.matches("/home|(/root|/home/[^/]+)(/\\.ssh)?");
  }
}
