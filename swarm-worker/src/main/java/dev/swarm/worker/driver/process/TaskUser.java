package dev.swarm.worker.driver.process;

/** The UID and GID of an unprivileged host user that a task runs as. */
public record TaskUser(int uid, int gid) {
  public TaskUser {
    if (uid <= 0 || gid <= 0) {
      throw new IllegalArgumentException("process tasks must not run as root");
    }
  }
}
