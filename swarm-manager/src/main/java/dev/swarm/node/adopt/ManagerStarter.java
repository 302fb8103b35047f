package dev.swarm.node.adopt;

import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.worker.identity.NodeDirectory;

/** Makes a node that is in no swarm the only manager of a cluster with the given state. */
@FunctionalInterface
public interface ManagerStarter {
  /**
   * Returns when the manager leads, without waiting for this node's agent to register.
   *
   * @param beforeLog runs after the node's certificate is stored, before its Raft log is created
   * @param leading runs once the Raft log is durable, before the node serves its clients
   */
  void start(
      NodeIdentity identity,
      NodeDirectory.State addresses,
      Snapshot state,
      Runnable beforeLog,
      Runnable leading);
}
