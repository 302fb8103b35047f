package dev.swarm.worker.driver.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages one cgroup per task, so that all of a task's descendants can be killed even if they call
 * {@code setsid}. The wrapper scripts that record exit codes run in the parent cgroup, so they
 * survive when a task's or the daemon's cgroup is killed. Not thread-safe.
 */
final class TaskCgroupManager {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCgroupManager.class);
  private static final int ROUNDS_MAX = 500;
  private static final long PAUSE_MILLIS = 10;

  private final Supplier<List<Path>> hierarchies;
  private final String name;
  private final JoinProbe joinProbe;
  private Optional<Path> supervisors = Optional.empty();

  interface JoinProbe {
    boolean canJoin(Path members) throws IOException, InterruptedException;
  }

  /** Creates a manager whose parent cgroup has {@code name}, which is unique on the host. */
  TaskCgroupManager(Supplier<List<Path>> hierarchies, String name, JoinProbe joinProbe) {
    this.hierarchies = hierarchies;
    this.name = name;
    this.joinProbe = joinProbe;
  }

  /**
   * Returns the parent of the tasks' cgroups; empty if cgroups cannot be created. Searches again
   * while there is none, because a hierarchy can be mounted, delegated or unmounted at any time.
   */
  Optional<Path> supervisors() throws InterruptedException {
    if (supervisors.filter(group -> Files.exists(members(group))).isEmpty()) {
      supervisors = find();
    }
    return supervisors;
  }

  /** Creates the parent cgroup in the first hierarchy that lets a child process join it. */
  private Optional<Path> find() throws InterruptedException {
    for (Path hierarchy : hierarchies.get()) {
      Path group = hierarchy.resolve(name);
      try {
        Files.createDirectories(group);
        if (joinProbe.canJoin(members(group))) {
          return Optional.of(group);
        }
        isRemoved(group);
      } catch (IOException e) {
        LOG.debug("cannot create a cgroup in {}", hierarchy, e);
      }
    }
    return Optional.empty();
  }

  static Path members(Path group) {
    return group.resolve("cgroup.procs");
  }

  Optional<Path> create(String taskId) throws IOException, InterruptedException {
    if (supervisors().isEmpty()) {
      return Optional.empty();
    }
    Path group = supervisors.get().resolve(taskId);
    Files.createDirectories(group);
    return Optional.of(group);
  }

  /**
   * Kills every process in {@code group}, and waits until the cgroup is empty.
   *
   * @throws IOException if a process survives
   */
  static void kill(Path group) throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      List<String> members = list(group);
      if (members.isEmpty()) {
        return;
      }
      if (Files.exists(group.resolve("cgroup.kill"))) {
        write(group.resolve("cgroup.kill"), "1");
      } else {
        killEach(group, members);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    throw new IOException(
        "processes "
            + String.join(", ", list(group))
            + " in the task's cgroup are still running after being killed");
  }

  /**
   * Kills the processes one by one. Freezes the cgroup meanwhile, if it has a freezer, so that none
   * can fork.
   */
  private static void killEach(Path group, List<String> members) throws IOException {
    freeze(group, true);
    for (String member : members) {
      ProcessHandle.of(Long.parseLong(member)).ifPresent(ProcessHandle::destroyForcibly);
    }
    freeze(group, false);
  }

  private static void freeze(Path group, boolean frozen) throws IOException {
    if (Files.exists(group.resolve("cgroup.freeze"))) {
      write(group.resolve("cgroup.freeze"), frozen ? "1" : "0");
    } else if (Files.exists(group.resolve("freezer.state"))) {
      write(group.resolve("freezer.state"), frozen ? "FROZEN" : "THAWED");
    }
  }

  /** Lists the PIDs in the cgroup and in any nested cgroups that the task created. */
  static List<String> list(Path group) throws IOException {
    List<String> all = new ArrayList<>();
    for (Path each : withGroupsBelow(group)) {
      try {
        all.addAll(Files.readAllLines(members(each), StandardCharsets.US_ASCII));
      } catch (NoSuchFileException e) {
        // The cgroup was removed concurrently.
      }
    }
    return all;
  }

  /** Lists the cgroup and its descendants, parents first. Tolerates their concurrent removal. */
  static List<Path> withGroupsBelow(Path group) throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(group, LinkOption.NOFOLLOW_LINKS)) {
      all.add(group);
    }
    for (int next = 0; next < all.size(); next++) {
      // Files.walk would abort at the first directory that is removed concurrently.
      try (DirectoryStream<Path> below =
          Files.newDirectoryStream(
              all.get(next), path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))) {
        below.forEach(all::add);
      } catch (NoSuchFileException e) {
        // The cgroup was removed concurrently.
      } catch (DirectoryIteratorException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e.getCause();
        }
      }
    }
    return all;
  }

  private static void write(Path file, String text) throws IOException {
    try {
      Files.write(file, text.getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE);
    } catch (NoSuchFileException e) {
      // The cgroup no longer exists, so it has no processes.
    }
  }

  /**
   * Removes a task's cgroup, retrying for about 5 s while its processes exit. Logs a warning on
   * failure.
   */
  static void remove(Path group) throws InterruptedException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      if (isRemovedWithAllBelow(group)) {
        return;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    LOG.warn("cannot remove cgroup {}", group);
  }

  private static boolean isRemovedWithAllBelow(Path group) {
    try {
      return withGroupsBelow(group).reversed().stream().allMatch(TaskCgroupManager::isRemoved);
    } catch (IOException e) {
      LOG.debug("cannot list the cgroups below {}", group, e);
      return false;
    }
  }

  private static boolean isRemoved(Path group) {
    try {
      Files.deleteIfExists(group);
      return true;
    } catch (IOException e) {
      LOG.debug("cannot remove cgroup {} yet: the cgroup is in use", group);
      return false;
    }
  }

  void removeIfUnused() {
    supervisors.ifPresent(TaskCgroupManager::isRemoved);
  }
}
