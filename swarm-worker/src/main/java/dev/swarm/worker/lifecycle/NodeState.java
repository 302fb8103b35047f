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
      case Opened opened -> NodePhase.OPENED;
      case Inactive inactive -> NodePhase.INACTIVE;
      case Initializing initializing -> NodePhase.INITIALIZING;
      case Joining(JoinAttempt attempt) ->
          attempt.isRefused() ? NodePhase.JOIN_REFUSED : NodePhase.JOINING;
      case Member member -> NodePhase.MEMBER;
      case Locked locked -> NodePhase.LOCKED;

      case Failed failed -> NodePhase.FAILED;
      case Closed closed -> NodePhase.CLOSED;
    };
  }

  default LocalNodeStatus status() {
    return switch (this) {
      case Opened opened -> LocalNodeStatus.inactive();
      case Inactive inactive -> LocalNodeStatus.inactive();
      case Closed closed -> LocalNodeStatus.inactive();
      case Initializing initializing -> LocalNodeStatus.pending("");
      case Joining(JoinAttempt attempt) ->
          attempt.isRefused()
              ? LocalNodeStatus.failed(attempt.lastError())
              : LocalNodeStatus.pending(attempt.lastError());
      case Member(Membership membership) -> membership.status();
      case Locked locked -> LocalNodeStatus.locked();

      case Failed(String error) -> LocalNodeStatus.failed(error);
    };
  }
}
