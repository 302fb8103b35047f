package dev.swarm.worker.network;

import dev.swarm.core.network.Ipv4;

/**
 * Containers that were connected to a network after they were made. An engine is told a container's
 * name servers only when it makes it, so these do not ask their node by themselves. Safe for use by
 * many threads; nothing waits.
 */
public interface Latecomers {
  /**
   * Such a container runs. Saying so again does nothing.
   *
   * @param attachment the id of the task that holds its place
   * @param pid of its first process
   * @param network its id in the cluster
   * @param address the container's on it
   */
  void runs(String attachment, long pid, String network, Ipv4 address);

  /** None runs at that place, whether one did or not. */
  void isGone(String attachment);
}
