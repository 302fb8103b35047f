package dev.swarm.worker.driver.process;

import dev.swarm.core.Sha256;
import dev.swarm.core.api.Clock;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings, process launcher, cgroup manager and UID allocator that a node's process tasks
 * share.
 */
record ProcessEngineContext(
    ProcessSettings settings,
    Clock clock,
    SupervisorScriptRunner supervisor,
    TaskCgroupManager groups,
    TaskUserAllocator users,
    LeftoverProcessKiller leftoverKiller) {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessEngineContext.class);

  /**
   * Sets up the process runtime. A root daemon needs a configured task user; otherwise anyone who
   * creates a service would get root on every host.
   *
   * @throws IllegalArgumentException if that user is missing
   */
  static ProcessEngineContext open(
      ProcessSettings settings, Clock clock, Supplier<List<Path>> hierarchies) throws IOException {
    switch (settings.users()) {
      case TaskUsers.Own own -> {
        if (isRoot()) {
          throw new IllegalArgumentException(
              "the swarm daemon runs as root, but process tasks must not run as root: set"
                  + " --process-users or --process-user");
        }
      }
      case TaskUsers.Shared shared -> {}
      case TaskUsers.Range range -> {}
    }
    Files.createDirectories(
        settings.directory(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
    if (settings.users() instanceof TaskUsers.Range) {
      inaccessibleAncestor(settings.directory())
          .ifPresent(closed ->
              LOG.warn(
                  "tasks cannot access their directories in {}: {} is not accessible to other"
                      + " users; run chmod o+x on that directory, or choose another --data-dir",
                  settings.directory(),
                  closed));
    }
    SupervisorScriptRunner supervisorScriptRunner = new SupervisorScriptRunner(settings.programs());
    return new ProcessEngineContext(
        settings,
        clock,
        supervisorScriptRunner,
        groups(settings, supervisorScriptRunner, hierarchies),
        new TaskUserAllocator(
            settings.directory(), settings.users(), HostUidScanner::all, HostAccounts::read),
        new LeftoverProcessKiller(settings.users(), supervisorScriptRunner));
  }

  /** Returns {@code directory} or its nearest ancestor that other users cannot traverse, if any. */
  static Optional<Path> inaccessibleAncestor(Path directory) throws IOException {
    for (Path at = directory.toAbsolutePath(); at != null; at = at.getParent()) {
      if (!Files.getPosixFilePermissions(at).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        return Optional.of(at);
      }
    }
    return Optional.empty();
  }

  private static TaskCgroupManager groups(
      ProcessSettings settings,
      SupervisorScriptRunner supervisorScriptRunner,
      Supplier<List<Path>> hierarchies) {
    try {
      TaskCgroupManager groups =
          new TaskCgroupManager(
              hierarchies, name(settings.directory()), supervisorScriptRunner::canJoin);
      if (groups.supervisors().isEmpty() && !(settings.users() instanceof TaskUsers.Range)) {
        LOG.warn(
            "cannot create cgroups on this node: a task's child process that starts its own session"
                + " (setsid) will keep running after the task stops");
      }
      return groups;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EngineException("interrupted while setting up the process runtime", e);
    }
  }

  static boolean isRoot() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException e) {
      return "root".equals(System.getProperty("user.name"));
    }
  }

  /**
   * Returns the name of the cgroup that holds this node's tasks: a hash of {@code directory}, so
   * that nodes on one host differ.
   */
  static String name(Path directory) {
    return "swarm-" + HexFormat.of().formatHex(Sha256.of(directory.toString()), 0, 6);
  }

  /**
   * Creates a task's directory and cgroup and assigns its user. Synchronized to keep UIDs unique.
   */
  synchronized void provision(TaskDirectory directory) throws IOException, InterruptedException {
    Optional<TaskUser> user = directory.user();
    directory.create(
        user.isPresent() ? user : users.take(),
        groups.create(directory.path().getFileName().toString()));
  }

  /**
   * Removes the tasks' parent cgroup if it is empty. Synchronized against the creation of a task.
   */
  synchronized void removeUnusedCgroup() {
    groups.removeIfUnused();
  }

  /**
   * Throws {@link EngineException} if the task needs its own user but none is recorded, so that it
   * never runs as the daemon's user.
   */
  void requireUser(TaskDirectory directory) {
    if (directory.user().isEmpty() && !(settings.users() instanceof TaskUsers.Own)) {
      throw new EngineException(
          "cannot determine which user runs the task: the task's directory on this node is"
              + " missing");
    }
  }
}
