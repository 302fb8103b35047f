package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;

/**
 * Provides swarm DNS to containers that were connected to an overlay network after their creation,
 * when the engine can no longer change their DNS servers. Thread-safe and non-blocking.
 */
public interface Latecomers {
  /**
   * Starts serving swarm DNS inside a running container. Idempotent.
   *
   * @param attachment the ID of the task that holds its network attachment
   * @param pid the PID of its main process
   * @param network the network's ID in the swarm
   * @param address the container's address on the network
   */
  void runs(String attachment, long pid, String network, Ipv4 address);

  /**
   * Stops serving DNS to a container on one network.
   *
   * @param attachment the task ID passed to {@link #runs}
   */
  void isGone(String attachment);
}
