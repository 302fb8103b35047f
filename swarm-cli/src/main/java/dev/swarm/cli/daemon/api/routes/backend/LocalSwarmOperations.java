package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.users.ManagerUsers;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.Problem;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.JoinRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The local node's swarm operations that the API routes need, such as init, join and leave. Methods
 * are thread-safe, may block, and report errors as {@link ApiErrorException}.
 */
public interface LocalSwarmOperations extends LocalSwarmStatus {
  /**
   * Returns the cluster's health, even without a leader. Fails unless this node is a running
   * manager.
   */
  HealthCheckResult health();

  /** Returns the advice that accompanies {@link #health}. */
  List<Problem> advice();

  /** Returns the users of this node's manager; empty unless one is running. Never blocks. */
  default Optional<ManagerUsers> users() {
    return Optional.empty();
  }

  /**
   * Starts a swarm with this node as its first manager.
   *
   * @return the node's id
   */
  String init(InitRequest request);

  /**
   * Takes a backup that includes every acknowledged change. Fails if this node is not a manager or
   * there is no leader.
   *
   * @param key the encryption key; empty to generate one
   */
  Backup backup(String key);

  /**
   * Restores a swarm from a backup, with this node as its only manager.
   *
   * @return the node's id
   */
  String restore(RestoreRequest request);

  /**
   * Restores a swarm's state from the last backup up to {@code at} in a repository.
   *
   * @return the node's id
   */
  String restoreFrom(
      String recoveryFile,
      Instant at,
      String listen,
      String advertise,
      String dataPath,
      boolean drill);

  /** Lists the backups in a repository, up to {@code at}. Works in any state of the node. */
  BackupStatus listBackups(String recoveryFile, Instant at, String volume);

  /** Returns the backups that accompany {@link #health}. */
  BackupStatus backups();

  /** Returns the operations that take over a Docker swarm. They work in any state of the node. */
  Adoption adoption();

  /** Joins a swarm, and returns once this node is a member. */
  void join(JoinRequest request);

  /**
   * Reconnects this worker to its swarm, contacting only the managers at {@code addresses}. Returns
   * once a manager has accepted it.
   *
   * @param token a token from {@code swarm node readmit}, for any node whose certificate has
   *     expired; otherwise empty
   */
  void rejoin(List<String> addresses, String token);

  /**
   * Changes this node's advertised address. Returns once the managers know it.
   *
   * @param listen the manager's host:port; empty to keep the current one
   */
  void changeAddress(String advertise, String listen);

  /** Leaves the swarm and deletes the local swarm state. {@code force} skips the safety checks. */
  void leave(boolean force);

  /**
   * Allocates an IP address on a swarm network for a standalone container.
   *
   * @return empty if the swarm has no such network
   */
  Optional<ContainerAttachment> attachContainer(AttachmentRequest request);

  /**
   * Tries to release a standalone container's unused address on a swarm network. If that fails, the
   * allocation expires later.
   */
  void releaseAttachment(ContainerAttachment attachment);

  /** Returns the manager unlock key in printable form, or an empty string if auto-lock is off. */
  String unlockKey();

  /**
   * Waits until this manager has applied an auto-lock or unlock key change to its disk. {@code
   * clusterVersion} is the version of the cluster object with that change.
   */
  default void awaitKeysStored(long clusterVersion) {}

  /**
   * Unlocks this manager. Fails with 401 for a wrong key, 409 on a manager that is not locked, and
   * 503 on any other node that is not locked.
   */
  void unlock(String key);
}
