package dev.swarm.worker.driver.secret;

/**
 * The UID and GID on the host to which a container's root user is mapped. Under user namespace
 * remapping, the IDs inside the container are offsets from these.
 */
public record RootIds(long uid, long gid) {
  /** The container uses the host's ids. */
  public static final RootIds UNMAPPED = new RootIds(0, 0);
}
