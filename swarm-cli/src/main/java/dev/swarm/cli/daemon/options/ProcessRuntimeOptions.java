package dev.swarm.cli.daemon.options;

import dev.swarm.worker.driver.process.HostAccounts;
import dev.swarm.worker.driver.process.SystemPrograms;
import dev.swarm.worker.driver.process.TaskUser;
import dev.swarm.worker.driver.process.TaskUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the process runtime, which runs tasks as plain processes. They are validated when
 * the daemon starts, so that errors appear before any task runs.
 *
 * @param users the users that tasks run as
 * @param programs the system commands that start tasks
 */
public record ProcessRuntimeOptions(TaskUsers users, SystemPrograms programs) {

  /**
   * Parses {@code --process-user} and {@code --process-users}, which are empty strings if unset.
   *
   * @throws IOException if this host cannot run the process runtime
   * @throws IllegalArgumentException if the flags are invalid
   */
  static ProcessRuntimeOptions of(String user, String range) throws IOException {
    if (!Files.isDirectory(Path.of("/proc/self"))) {
      throw new IOException("--runtime process requires Linux with /proc mounted");
    }
    boolean root = Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    return new ProcessRuntimeOptions(
        users(user, range, root, HostAccounts.read()), SystemPrograms.find());
  }

  static TaskUsers users(String user, String range, boolean root, HostAccounts accounts) {
    if (!user.isEmpty() && !range.isEmpty()) {
      throw new IllegalArgumentException(
          "specify either --process-users (one user per task) or --process-user (one user for all"
              + " tasks), not both");
    }
    if (root && user.isEmpty() && range.isEmpty()) {
      throw new IllegalArgumentException(
          "--runtime process: a daemon that runs as root must run tasks as another user; add"
              + " --process-users FIRST-LAST (one user per task, like 200000-265535) or"
              + " --process-user NAME (one user for all tasks)");
    }
    if (!root && !(user.isEmpty() && range.isEmpty())) {
      throw new IllegalArgumentException(
          "--process-user and --process-users require a daemon that runs as root; this daemon runs"
              + " tasks as its own user");
    }
    if (!user.isEmpty()) {
      return shared(user, accounts.passwd());
    }
    return range.isEmpty() ? new TaskUsers.Own() : range(range, accounts);
  }

  private static TaskUsers shared(String user, List<String> passwd) {
    for (String line : passwd) {
      String[] fields = line.split(":", -1);
      if (fields.length > 3 && fields[0].equals(user)) {
        return new TaskUsers.Shared(user, user(user, fields[2], fields[3]));
      }
    }
    throw new IllegalArgumentException(
        "--process-user: there is no user " + user + " on this machine");
  }

  private static TaskUser user(String name, String uid, String gid) {
    try {
      return new TaskUser(Integer.parseInt(uid), Integer.parseInt(gid));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "--process-user: the user " + name + " has an invalid UID or GID", e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--process-user: " + e.getMessage(), e);
    }
  }

  /**
   * Parses the user ID range for tasks. Rejects overlaps with existing users and groups, whose
   * permissions a task would gain.
   */
  private static TaskUsers range(String text, HostAccounts accounts) {
    TaskUsers.Range range;
    try {
      range = TaskUsers.Range.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--process-users: " + e.getMessage(), e);
    }
    for (HostAccounts.Claim claim : accounts.claims()) {
      if (claim.overlaps(range.first(), range.last())) {
        throw new IllegalArgumentException(
            "--process-users %d-%d: %s".formatted(range.first(), range.last(), claim.owner()));
      }
    }
    return range;
  }
}
