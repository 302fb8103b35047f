package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the host paths in which a task keeps data. Backups name such data by its absolute path. */
public final class HostData {
  /** These trees have a machine's sockets and its engine's own files. */
  private static final List<String> RUNTIME_TREES = List.of("/run", "/var/run", "/var/lib/docker");

  private static final Set<String> TEMPORARY_PATHS = Set.of("/tmp", "/var/tmp", "/tmp/.X11-unix");

  /** On a container that is no task: whether it is meant to write a task's volume or host path. */
  public static final String SHARED_WRITER_LABEL = "swarm.shared-writer";

  private HostData() {}

  /** Returns, for example, {@code volume data} or {@code host path /srv}. */
  public static String describe(String name) {
    return TaskData.named(name).describe();
  }

  /** Returns the task's bind mounts and bound volumes, without the system's files. */
  public static Stream<HostPathMount> mounts(TaskSpec task) {
    return allMounts(task).filter(HostData::isData);
  }

  /** Whether a task needs the file system that has the path. Desktops mount disks in /run/media. */
  public static boolean needsFileSystem(String path) {
    HostPathMount mount = new HostPathMount(path, true, false);
    return mount.isInside("/run/media")
        ? !mount.isExempt()
        : isData(mount) && !TEMPORARY_PATHS.contains(path);
  }

  /** Returns the task's bind mounts and bound volumes, including the system's files. */
  public static Stream<HostPathMount> allMounts(TaskSpec task) {
    Stream<HostPathMount> bound =
        task.getContainer().getMountsList().stream()
            .flatMap(mount ->
                boundPath(mount)
                    .map(path -> new HostPathMount(path, !mount.getReadonly(), false))
                    .stream());
    return Stream.concat(HostPathMount.binds(task), bound);
  }

  /** Returns the sources of the bind mounts in which a task leaves data for its next task. */
  public static List<String> writtenPaths(TaskSpec task) {
    if (task.getContainer().getMountsCount() == 0) {
      return List.of();
    }
    return HostPathMount.binds(task)
        .filter(HostPathMount::writes)
        .map(HostPathMount::path)
        .filter(path -> !TEMPORARY_PATHS.contains(path) && !Storage.isPerTask(path))
        // Any other template gives a replica the same path at each start.
        .filter(path -> isData(new HostPathMount(path.replace("{{", ""), true, false)))
        .distinct()
        .toList();
  }

  /** Whether the node reports that the path is on a network or FUSE file system. */
  public static boolean isOnSharedMount(NodeDescription node, String path) {
    HostPathMount mount = new HostPathMount(path, true, false);
    return node.getEngine().getSharedMountsMap().entrySet().stream()
        .filter(entry -> mount.isInside(entry.getKey()))
        .max(Comparator.comparingInt(entry -> entry.getKey().length()))
        .map(Map.Entry::getValue)
        .orElse(false);
  }

  public static boolean isData(HostPathMount mount) {
    return !mount.isExempt() && RUNTIME_TREES.stream().noneMatch(mount::isInside);
  }

  /** Whether the mount reads data in the path, or can write any. */
  public static boolean uses(HostPathMount mount, String path) {
    return mount.writes() ? mount.overlaps(path) : mount.isInside(path);
  }

  public static boolean uses(TaskSpec task, String path) {
    return mounts(task).anyMatch(mount -> uses(mount, path));
  }

  /** Returns the host path of a volume with the option {@code o: bind}. */
  public static Optional<String> boundPath(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return boundPath(
        driver.getName(),
        driver.getOptionsOrDefault("o", ""),
        driver.getOptionsOrDefault("device", ""));
  }

  public static Optional<String> boundPath(String driver, String options, String device) {
    boolean bound =
        device.startsWith("/")
            && (driver.isEmpty() || driver.equals("local"))
            && Stream.of(options.split(",")).anyMatch(Set.of("bind", "rbind")::contains);
    return bound ? Optional.of(HostPathMount.normalize(device)) : Optional.empty();
  }
}
