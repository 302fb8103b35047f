package dev.swarm.worker.driver.process;

import java.io.IOException;
import java.util.Optional;

/**
 * Kills the processes that a task left behind, by process group, by cgroup, and by UID if the task
 * has its own. With a shared user and no cgroups, a process that calls {@code setsid} escapes.
 */
final class LeftoverProcessKiller {
  private static final int ROUNDS_MAX = 100;
  private static final long PAUSE_MILLIS = 10;

  private final TaskUsers users;
  private final SupervisorScriptRunner supervisorScriptRunner;

  LeftoverProcessKiller(TaskUsers users, SupervisorScriptRunner supervisorScriptRunner) {
    this.users = users;
    this.supervisorScriptRunner = supervisorScriptRunner;
  }

  /**
   * Kills the task's processes, except its supervisor.
   *
   * @throws IOException if a process survives
   */
  void end(TaskDirectory directory) throws IOException, InterruptedException {
    Optional<ProcessIdentity> child = directory.child();
    if (child.isPresent() && child.get().mayLeadGroup()) {
      supervisorScriptRunner.signal("KILL", -child.get().pid());
    }
    if (directory.group().isPresent()) {
      TaskCgroupManager.kill(directory.group().get());
    }
    Optional<TaskUser> user = directory.user();
    if (user.isPresent() && users instanceof TaskUsers.Range range && range.has(user.get().uid())) {
      endUser(user.get());
    }
  }

  private void endUser(TaskUser user) throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      if (!HostUidScanner.running().contains(user.uid())) {
        return;
      }
      supervisorScriptRunner.killAll(user);
      Thread.sleep(PAUSE_MILLIS);
    }
    throw new IOException(
        "cannot kill all processes of user " + user.uid() + ": at least one is still running");
  }
}
