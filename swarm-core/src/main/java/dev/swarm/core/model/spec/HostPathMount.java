package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A bind mount that limits the nodes of a Compose project's service.
 *
 * @param path the normalized source
 * @param writes whether the mount is writable, or a deploy has created its missing source
 * @param creates whether the engine creates a missing source
 */
public record HostPathMount(String path, boolean writes, boolean creates) {
  /** Each machine has its own version of these trees, which hold no application's data. */
  private static final List<String> SYSTEM_TREES =
      List.of(
          "/dev",
          "/proc",
          "/sys",
          "/run/dbus",
          "/run/udev",
          "/var/run/dbus",
          "/lib/modules",
          "/usr/lib/modules",
          "/usr/share/zoneinfo");

  private static final Set<String> SYSTEM_PATHS =
      Set.of(
          "/",
          "/run",
          "/var/run",
          "/etc/localtime",
          "/etc/timezone",
          "/etc/hostname",
          "/etc/hosts",
          "/etc/resolv.conf",
          "/etc/machine-id",
          "/etc/os-release",
          "/etc/passwd",
          "/etc/group",
          "/etc/ssl/certs",
          "/etc/ssl/certs/ca-certificates.crt");

  /** The engine rejects a longer path. */
  private static final int LENGTH_MAX = 4096;

  public static List<HostPathMount> of(ServiceSpec service) {
    return of(service, service.getTask());
  }

  /** Returns the mounts of a task, which may have an earlier spec than its service. */
  public static List<HostPathMount> of(ServiceSpec service, TaskSpec task) {
    if (task.getContainer().getMountsCount() == 0
        || !ProjectLabels.isProject(service.getAnnotations())
        || ServiceMode.parse(service).isGlobal()) {
      return List.of();
    }
    return binds(task).filter(mount -> !mount.isExempt() && !mount.isSharedBy(service)).toList();
  }

  /** Returns all bind mounts, including the exempt ones. */
  public static Stream<HostPathMount> binds(TaskSpec task) {
    return task.getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.BIND && mount.getSource().startsWith("/"))
        .map(mount -> bind(mount, task))
        .distinct();
  }

  private static HostPathMount bind(Mount mount, TaskSpec task) {
    String path = normalize(mount.getSource());
    boolean creates = mount.getBindOptions().getCreatemountpoint();
    boolean writes = !mount.getReadonly() || (creates && createdPaths(task).contains(path));
    return new HostPathMount(path, writes, creates);
  }

  /** Returns the entries of the label {@link ProjectLabels#CREATED_PATHS}. */
  public static List<String> createdPaths(TaskSpec task) {
    String paths = task.getContainer().getLabelsOrDefault(ProjectLabels.CREATED_PATHS, "");
    return paths.isEmpty() ? List.of() : List.of(paths.split(":", -1));
  }

  /** Returns the entries of the label {@link ProjectLabels#SHARED_PATHS}. */
  public static List<String> sharedPaths(ServiceSpec service) {
    return labelItems(service, ProjectLabels.SHARED_PATHS);
  }

  /** Whether the service's label says that all nodes have the same files in this path. */
  public boolean isSharedBy(ServiceSpec service) {
    return sharedPaths(service).stream()
        .anyMatch(shared -> shared.startsWith("/") && isInside(normalize(shared)));
  }

  static List<String> labelItems(ServiceSpec service, String key) {
    return Stream.of(
            service.getAnnotations().getLabelsMap(),
            service.getTask().getContainer().getLabelsMap())
        .flatMap(labels -> Stream.of(labels.getOrDefault(key, "").split(",")))
        .map(String::strip)
        .filter(path -> !path.isEmpty())
        .toList();
  }

  /** Whether the paths are equal, or one is inside the other. */
  public boolean overlaps(String other) {
    return isInside(other) || other.startsWith(path + "/");
  }

  public boolean isInside(String tree) {
    return tree.equals("/") || path.equals(tree) || path.startsWith(tree + "/");
  }

  /** A template gives each task or node a path of its own. */
  boolean isExempt() {
    return path.endsWith(".sock")
        || path.contains("{{")
        || path.length() > LENGTH_MAX
        || SYSTEM_PATHS.contains(path)
        || SYSTEM_TREES.stream().anyMatch(this::isInside);
  }

  public static String normalize(String path) {
    Deque<String> names = new ArrayDeque<>();
    for (String name : path.split("/", -1)) {
      if (name.equals("..")) {
        names.pollLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.addLast(name);
      }
    }
    return "/" + String.join("/", names);
  }
}
