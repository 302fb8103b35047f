package dev.swarm.worker.lifecycle;

import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;

/** A node's lifecycle state, such as joining, member or locked, with that state's data. */
sealed interface NodeState {
  record Opened() implements NodeState {}

  record Inactive() implements NodeState {}

  record Initializing() implements NodeState {}

  record Joining(JoinAttempt attempt) implements NodeState {}

  record Member(Membership membership) implements NodeState {}

  record Locked() implements NodeState {}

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

      case Failed _ -> NodePhase.FAILED;
      case Closed _ -> NodePhase.CLOSED;
    };
  }

  default LocalNodeStatus status() {
    return switch (this) {
      case Opened _ -> LocalNodeStatus.inactive();
      case Inactive _ -> LocalNodeStatus.inactive();
      case Closed _ -> LocalNodeStatus.inactive();
      case Initializing _ -> LocalNodeStatus.pending("");
      case Joining(JoinAttempt attempt) ->
          attempt.isRefused()
              ? LocalNodeStatus.failed(attempt.lastError())
              : LocalNodeStatus.pending(attempt.lastError());
      case Member(Membership membership) -> membership.status();
      case Locked _ -> LocalNodeStatus.locked();

      case Failed(String error) -> LocalNodeStatus.failed(error);
    };
  }
}
