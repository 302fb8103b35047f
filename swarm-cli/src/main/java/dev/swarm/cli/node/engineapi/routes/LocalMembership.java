package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.core.health.HealthReport;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import java.util.List;
import java.util.Optional;

/**
 * This machine's membership in a swarm, as the HTTP front needs it. Every method may be called from
 * many threads and may block; what cannot be done is thrown as {@link ApiRejection}.
 */
public interface LocalMembership {
  /** Where this node stands now; never blocks for long, as every ping asks it. */
  LocalNodeStatus status();

  /**
   * Where this node stands, for a call that only a manager answers: one that has just started is
   * waited for a few seconds.
   */
  default LocalNodeStatus managerStatus() {
    return status();
  }

  /**
   * @throws ApiRejection if this node cannot send requests to the leader
   */
  default void requireManager() {
    LocalNodeStatus status = managerStatus();
    if (!status.controlAvailable()) {
      throw ApiRejection.unavailable(status.whyNoManager());
    }
  }

  /**
   * How the swarm is, with a leader or without; refused where this node is no manager that runs.
   */
  HealthReport health();

  /** What is wrong with this node's own part, each in a sentence; never blocks. */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * Starts a swarm with this node as its first manager.
   *
   * @return the node's id
   */
  String init(InitRequest request);

  /**
   * The swarm's state as it is now, with all that anybody was told before; refused where this node
   * is no manager or nobody leads.
   *
   * @param key to seal it with; empty for a new one
   */
  Backup backup(String key);

  /**
   * Has a swarm go on from a backup, with this node as its only manager.
   *
   * @return the node's id
   */
  String restore(RestoreRequest request);

  /** Returns once this node is a member; on failure nothing has changed. */
  void join(JoinRequest request);

  /**
   * Has this worker look for its own swarm's managers at {@code addresses} and at no others.
   * Returns once one has taken it in.
   *
   * @param token by which any node whose certificate has expired gets another one; empty without
   */
  void rejoin(List<String> addresses, String token);

  /**
   * Has this node be found at another address from now on. Returns once the managers know it.
   *
   * @param listen host:port to listen at as a manager; empty for where it listens now
   */
  void move(String advertise, String listen);

  /** Stops this node's part in the swarm and forgets it; {@code force} skips the checks. */
  void leave(boolean force);

  /**
   * A place on the swarm's network for a container of the local engine.
   *
   * @return nothing if the swarm has no such network
   */
  Optional<ContainerAttachment> takePlace(AttachmentRequest request);

  /** Gives a place back that no container has come to; as far as that works, for it expires too. */
  void returnPlace(ContainerAttachment place);

  /** The key that unlocks managers after a restart, readable form; empty if auto-lock is off. */
  String unlockKey();

  /** Returns once this manager's disk has the lock settings of that cluster version or later. */
  default void awaitKeysStored(long clusterVersion) {}

  /** Unlocks this manager; a wrong key is a 401, a node that is not locked a 409. */
  void unlock(String key);
}
