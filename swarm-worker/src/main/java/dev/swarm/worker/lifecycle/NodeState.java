package dev.swarm.worker.lifecycle;

import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.NodeDirectory;
import java.util.Optional;

/** A node's lifecycle state, such as joining, member or locked, with that state's data. */
sealed interface NodeState {
  record Opened() implements NodeState {}

  record Inactive() implements NodeState {}

  record Initializing() implements NodeState {}

  record Joining(JoinAttempt attempt) implements NodeState {}

  record Member(Membership membership) implements NodeState {}

  record Locked() implements NodeState {}

  /** The node's certificate has expired. {@code unlock} decrypts a manager's keys on disk. */
  record Expired(
      NodeIdentity identity,
      NodeDirectory.State addresses,
      Optional<KeyPassphrase> unlock,
      String error)
      implements NodeState {}

  record Failed(String error) implements NodeState {}

  record Closed() implements NodeState {}

  default NodePhase phase() {
    return switch (this) {
      case Opened _ -> NodePhase.OPENED;
      case Inactive _ -> NodePhase.INACTIVE;
      case Initializing _ -> NodePhase.INITIALIZING;
      case Joining(JoinAttempt attempt) ->
          attempt.isRefused() ? NodePhase.JOIN_REFUSED : NodePhase.JOINING;
      case Member _ -> NodePhase.MEMBER;
      case Locked _ -> NodePhase.LOCKED;
      case Expired _ -> NodePhase.EXPIRED;
      case Failed _ -> NodePhase.FAILED;
      case Closed _ -> NodePhase.CLOSED;
    };
  }

  default LocalNodeStatus status() {
    return switch (this) {
      case Opened _, Inactive _, Closed _ -> LocalNodeStatus.inactive();
      case Initializing _ -> LocalNodeStatus.pending("");
      case Joining(JoinAttempt attempt) ->
          attempt.isRefused()
              ? LocalNodeStatus.failed(attempt.lastError())
              : LocalNodeStatus.pending(attempt.lastError());
      case Member(Membership membership) -> membership.status();
      case Locked _ -> LocalNodeStatus.locked();
      case Expired expired -> LocalNodeStatus.failed(expired.error());
      case Failed(String error) -> LocalNodeStatus.failed(error);
    };
  }
}
