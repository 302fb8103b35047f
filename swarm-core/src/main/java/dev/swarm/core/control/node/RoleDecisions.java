package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps that promote or demote a node. A demoted manager leaves the Raft group before
 * it loses the role, so that every voter has manager permissions.
 */
public final class RoleDecisions {
  private RoleDecisions() {}

  /** The next action in a node's role change. */
  public enum Step {
    NOTHING,
    RECORD_MANAGER,
    RECORD_WORKER,
    /** The leader is being demoted: it transfers leadership, and the new leader continues. */
    HAND_OVER,
    LEAVE_LOG_THEN_RECORD_WORKER,
    /** Remove a Raft voter that is not a manager, as after an interrupted join. */
    LEAVE_LOG
  }

  public static boolean differs(Node node) {
    return node.role() != node.spec().getDesiredRole();
  }

  /**
   * Whether a node got a manager certificate with a join token, and has never registered. Unless it
   * is a Raft voter, such a node holds nothing that the swarm needs.
   */
  public static boolean isUnfinishedJoin(Node node) {
    return node.certificate().getRole() == NodeRole.MANAGER
        && node.description().equals(NodeDescription.getDefaultInstance());
  }

  /**
   * Returns the next action in the role change of a node, which may have been removed.
   *
   * @param votes whether the node is a Raft voter
   * @param leads whether the node is the leader
   */
  public static Step next(Optional<Node> node, boolean votes, boolean leads) {
    if (node.filter(RoleDecisions::differs).isPresent()) {
      if (node.get().spec().getDesiredRole() == NodeRole.MANAGER) {
        return Step.RECORD_MANAGER;
      }
      if (!votes) {
        return Step.RECORD_WORKER;
      }
      return leads ? Step.HAND_OVER : Step.LEAVE_LOG_THEN_RECORD_WORKER;
    }
    boolean isManager = node.filter(found -> found.role() == NodeRole.MANAGER).isPresent();
    return votes && !isManager && !leads ? Step.LEAVE_LOG : Step.NOTHING;
  }

  /** Rejects a node's entry into the Raft group unless its actual and desired roles are manager. */
  public static Optional<Rejection> refusalToEnter(Snapshot snapshot, NodeId id) {
    boolean hasDesiredManagerRole =
        snapshot
            .nodes()
            .find(id)
            .filter(node -> node.role() == NodeRole.MANAGER && !differs(node))
            .isPresent();
    return hasDesiredManagerRole
        ? Optional.empty()
        : Optional.of(
            new Rejection(
                Rejection.Kind.PERMISSION_DENIED,
                "node " + id + " does not have the manager role in this swarm"));
  }

  /**
   * Records the node's new role if it is still the desired one. Replies whether the role changed.
   */
  public static Decision<Boolean> record(NodeId id, NodeRole role) {
    return (draft, context) -> {
      Node node = draft.nodes().get(id);
      if (node == null) {
        return Verdict.reject(Rejection.notFound("node " + id + " not found"));
      }
      return node.spec().getDesiredRole() == role && node.role() != role
          ? Verdict.accept(List.of(new Change.PutNode(Roles.with(node, role))), snapshot -> true)
          : Verdict.accept(List.of(), snapshot -> false);
    };
  }
}
