package dev.swarm.worker.secret;

import dev.swarm.core.PublicApi;

/**
 * The host's user and group ids of a container's root user. Under user namespace remapping, the ids
 * inside the container are offsets from these.
 */
@PublicApi
public record RootIds(long uid, long gid) {
  /** The container uses the host's ids. */
  public static final RootIds UNMAPPED = new RootIds(0, 0);
}
