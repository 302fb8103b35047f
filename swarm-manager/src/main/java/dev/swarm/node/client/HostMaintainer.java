package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Node;

/** The work that {@link Maintenance} does on each drained host, such as an upgrade. */
@FunctionalInterface
@PublicApi
public interface HostMaintainer {
  /** Whether the host still has a reboot ahead of it. */
  enum Outcome {
    DONE,
    /** A reboot was requested. The run continues only after it has observed the reboot. */
    REBOOTING
  }

  /**
   * Maintains one host, on the thread that called {@link Maintenance}. It should be safe to repeat,
   * because a resumed run calls it again if its result is unknown.
   *
   * @throws Exception to stop the run. The managers do not receive the exception's message
   */
  Outcome maintain(Node node) throws Exception;
}
