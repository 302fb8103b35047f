package dev.swarm.core.control.node;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.cluster.Blacklist;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.control.volume.VolumeSettlement;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.LabelScope;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveNodeResponse;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateNodeResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Handles requests to update, promote, demote and remove nodes. */
public final class NodeControl {
  private static final int SPEC_BYTES_MAX = 64 << 10;
  private static final String KIND = "node";

  private NodeControl() {}

  /** Changes a node's labels, availability or desired role. The last manager cannot be demoted. */
  public static Decision<UpdateNodeResponse> update(UpdateNodeRequest request, Voters voters) {
    Optional<Rejection> wrong =
        Checks.refuseIf(
                !request.hasNodeVersion(),
                "the update request does not specify the node's current version")
            .or(() -> check(request.hasSpec(), request.getSpec()));
    return DataGate.guard(
        request.getKeepData(),
        Refuse.unless(wrong, () -> (draft, context) -> update(request, voters, draft, context)));
  }

  static Optional<Rejection> check(boolean present, NodeSpec spec) {
    return Checks.refuseIf(!present, "the spec of the node is missing")
        .or(() -> Checks.size(spec, SPEC_BYTES_MAX, "spec of the node"))
        .or(() ->
            Checks.refuseIf(
                spec.getAvailability() == NodeSpec.Availability.UNRECOGNIZED,
                "availability must be active, pause or drain"))
        .or(() ->
            Checks.refuseIf(
                spec.getDesiredRole() == NodeRole.UNRECOGNIZED,
                "the role of a node must be worker or manager"))
        .or(() ->
            Checks.refuseIf(
                spec.getMembership() == NodeSpec.Membership.UNRECOGNIZED,
                "the membership of a node must be pending or accepted"));
  }

  private static Verdict<UpdateNodeResponse> update(
      UpdateNodeRequest request, Voters voters, Snapshot draft, Decision.Context context) {
    Optional<Node> found = draft.nodes().find(new NodeId(request.getNodeId()));
    if (found.isEmpty()) {
      return Verdict.reject(Refuse.notFound(KIND, request.getNodeId()));
    }
    Node old = found.get();
    if (old.meta().version() != request.getNodeVersion().getIndex()) {
      return Verdict.reject(Rejection.stale());
    }
    Optional<Rejection> refused = refusalOfRoleChange(old, request.getSpec(), voters, draft);
    if (refused.isPresent()) {
      return Verdict.reject(refused.get());
    }
    Node updated =
        old.withSpec(ReadmissionGate.keptIn(LeaveVolumes.without(request.getSpec()), old));
    boolean leavesData =
        LeaveVolumes.isAdded(old.spec().getAnnotations(), request.getSpec().getAnnotations());
    if (leavesData && !updated.isDrained()) {
      return Verdict.reject(
          Refuse.invalid(
              "the label %s applies to one drain: also set the availability to drain"
                  .formatted(LeaveVolumes.LABEL)));
    }
    Optional<Drain> drain = newDrain(draft, old, updated, leavesData, context.now());
    Node made = drain.map(updated::withDrain).orElse(updated);
    List<Change> changes = new ArrayList<>(List.of(new Change.PutNode(made)));
    boolean endsDrain = old.isDrained() && !updated.isDrained();
    if (endsDrain || drain.filter(Drain::moveVolumes).isPresent()) {
      changes.addAll(VolumeChanges.forgetFailedMoves(draft, old.id()));
    }
    List<String> warnings = DataGate.warnings(draft, changes, old, context.now());
    Meta touched = old.meta().touched(context.index(), context.now().toEpochMilli());
    return Verdict.accept(
        changes,
        snapshot ->
            UpdateNodeResponse.newBuilder()
                .addAllWarnings(warnings)
                .addAllWarnings(
                    LabelScope.NODE.warnings(
                        "node " + made.name(), made.spec().getAnnotations().getLabelsMap()))
                .setNode(
                    ToWire.node(
                        snapshot.nodes().find(made.id()).orElseGet(() -> made.withMeta(touched))))
                .build());
  }

  /** Returns the drain that a node update begins. */
  private static Optional<Drain> newDrain(
      Snapshot draft, Node old, Node updated, boolean leavesData, Instant now) {
    if (!updated.isDrained()) {
      return Optional.empty();
    }
    if (leavesData) {
      return Optional.of(Drain.withoutData(now));
    }
    boolean movesData =
        (!old.isDown() || draft.has(ClusterFeature.DATA_SAFETY))
            && Volumes.hasData(draft, old.id());
    return old.isDrained() ? Optional.empty() : Optional.of(Drain.unpaced(now, movesData));
  }

  /** Returns why the node cannot get the desired role in {@code spec}, if it cannot. */
  public static Optional<Rejection> refusalOfRoleChange(
      Node old, NodeSpec spec, Voters voters, Snapshot draft) {
    NodeRole before = old.spec().getDesiredRole();
    NodeRole after = spec.getDesiredRole();
    if (before == NodeRole.MANAGER && after == NodeRole.WORKER) {
      if (isLastManager(old, voters, draft)) {
        return Optional.of(
            Refuse.precondition(
                "attempting to demote the last manager of the swarm: promote another node first"));
      }
      if (!keepsQuorum(old, voters, draft)) {
        return Optional.of(refusalOfQuorumLoss(old, voters, draft));
      }
    }
    if (before == NodeRole.WORKER && after == NodeRole.MANAGER) {
      return voters.couldVote(old)
          ? FeatureLevels.refusalOfManager(draft, old.description().getFeatureLevel())
              .or(() -> refusalOfSmallHeap(old, draft))
          : Optional.of(
              Refuse.precondition(
                  "node %s cannot become a manager: only nodes that run 'swarm daemon' can be promoted, not Docker Engine nodes; to convert the node and keep its labels, run 'swarm adopt --check' on it"
                      .formatted(old.id())));
    }
    return Checks.OK;
  }

  private static Optional<Rejection> refusalOfSmallHeap(Node node, Snapshot draft) {
    long demand = TaskLimit.demand(draft);
    return TaskLimit.ofManager(node)
        .filter(limit -> demand > limit.tasks())
        .map(limit ->
            Refuse.precondition(
                "cannot promote node %s: the services have %d tasks, but %s. Scale them down, or %s"
                    .formatted(node.name(), demand, limit.describe(), TaskLimit.remedy(demand))));
  }

  /** Accepted demotions take effect later, so the quorum must also survive all of them together. */
  private static boolean keepsQuorum(Node demoted, Voters voters, Snapshot draft) {
    Set<NodeId> leaving = new TreeSet<>();
    leaving.add(demoted.id());
    draft.nodes().stream()
        .filter(node -> node.role() == NodeRole.MANAGER && RoleDecisions.differs(node))
        .forEach(node -> leaving.add(node.id()));
    return voters.canDoWithoutAll(leaving);
  }

  /** Starts with Docker Engine's text, which clients match on. */
  private static Rejection refusalOfQuorumLoss(Node demoted, Voters voters, Snapshot draft) {
    String refusal = "can't remove member from the raft: this would result in a loss of quorum";
    List<String> down =
        draft.nodes().stream()
            .map(Node::id)
            .filter(id -> !id.equals(demoted.id()) && voters.votes(id) && !voters.isReachable(id))
            .map(id -> NodeNames.distinct(draft, id))
            .sorted()
            .toList();
    if (down.isEmpty()) {
      return Refuse.precondition(refusal);
    }
    String cause =
        down.size() == 1
            ? "manager %s is unreachable: start or demote it first"
            : "managers %s are unreachable: start or demote them first";
    return Refuse.precondition(refusal + ", because " + cause.formatted(String.join(", ", down)));
  }

  /** Whether no other voting manager would remain. Nodes still being promoted do not count. */
  private static boolean isLastManager(Node node, Voters voters, Snapshot draft) {
    return draft.nodes().stream()
        .filter(other -> !other.id().equals(node.id()))
        .noneMatch(
            other -> voters.votes(other.id()) && other.spec().getDesiredRole() == NodeRole.MANAGER);
  }

  /**
   * Removes a node, blacklists its certificate and orphans its tasks. Removing a node that may be
   * alive requires force.
   */
  public static Decision<RemoveNodeResponse> remove(RemoveNodeRequest request) {
    return remove(request, id -> true);
  }

  /** Also removes a manager that is left over from a failed join, unless it {@code votes}. */
  public static Decision<RemoveNodeResponse> remove(
      RemoveNodeRequest request, Predicate<NodeId> votes) {
    return DataGate.guard(request.getKeepData(), unguardedRemove(request, votes));
  }

  private static Decision<RemoveNodeResponse> unguardedRemove(
      RemoveNodeRequest request, Predicate<NodeId> votes) {
    return (draft, context) -> {
      Optional<Node> found = draft.nodes().find(new NodeId(request.getNodeId()));
      if (found.isEmpty()) {
        return Verdict.reject(Refuse.notFound(KIND, request.getNodeId()));
      }
      Node node = found.get();
      if (RestoredNodes.awaitsSuccessor(draft, node)) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot remove node %s now, because its data would not be restored: the restore of the swarm replaces and removes the node. Join its replacement, or repeat the restore with fewer nodes"
                    .formatted(node.name())));
      }
      boolean leftOver = RoleDecisions.isUnfinishedJoin(node) && !votes.test(node.id());
      return irremovable(node, request.getForce())
          .or(() -> request.getForce() ? Checks.OK : mayRunFencedTask(node, draft, context.now()))
          .filter(rejection -> !leftOver)
          .map(Verdict::<RemoveNodeResponse>reject)
          .orElseGet(() -> {
            List<Change> changes = removal(node, draft, context.now());
            List<String> warnings = DataGate.warnings(draft, changes, node, context.now());
            return Verdict.accept(
                changes,
                snapshot -> RemoveNodeResponse.newBuilder().addAllWarnings(warnings).build());
          });
    };
  }

  /** Removes a node that is no Raft voter, if its join is still unfinished. */
  public static Decision<Boolean> removeUnfinishedJoin(NodeId id) {
    return (draft, context) -> {
      Optional<Node> node = draft.nodes().find(id).filter(RoleDecisions::isUnfinishedJoin);
      return Verdict.accept(
          node.map(found -> removal(found, draft, context.now())).orElse(List.of()),
          snapshot -> node.isPresent());
    };
  }

  private static Optional<Rejection> irremovable(Node node, boolean force) {
    if (node.spec().getDesiredRole() == NodeRole.MANAGER) {
      return Optional.of(
          Refuse.precondition(
              "node %s is a cluster manager: it must be demoted to worker before removal"
                  .formatted(node.name())));
    }
    if (node.role() == NodeRole.MANAGER) {
      return Optional.of(
          Refuse.precondition(
              "node %s is a cluster manager, because %s: try again later"
                  .formatted(node.name(), WireMarker.DEMOTION_UNFINISHED.text())));
    }
    // After an election all nodes are Unknown for a while, and most of them are alive.
    boolean maybeAlive =
        switch (node.status().state()) {
          case READY -> true;
          case UNKNOWN -> !node.hostname().isEmpty();
          case DOWN, DISCONNECTED -> false;
        };
    return maybeAlive && !force
        ? Optional.of(
            Refuse.precondition(
                "node %s is not down and can't be removed: stop it first, or use --force"
                    .formatted(node.name())))
        : Checks.OK;
  }

  /** A removal ends the wait of the task's replacement. */
  private static Optional<Rejection> mayRunFencedTask(Node node, Snapshot draft, Instant now) {
    return draft
        .tasksOnInOrder(node.id())
        .filter(Task::occupiesNode)
        .filter(task -> ReplacementPolicy.fencedUntil(task, node).filter(now::isBefore).isPresent())
        .findFirst()
        .map(task ->
            Refuse.precondition(
                "node %s may still run a task of service %s, which allows only one instance: wait until its --on-disconnect limit has passed, or use --force"
                    .formatted(node.name(), task.template().service().getName())));
  }

  /** Returns the changes that remove a node, without any check. */
  public static List<Change> removal(Node node, Snapshot draft, Instant now) {
    return removal(node, draft, now, VolumeChanges.unreportedWrites(draft, node));
  }

  /**
   * Like {@link #removal(Node, Snapshot, Instant)}, for a lost node whose data a restore has handed
   * over or given up. A volume without a record then no longer means an unreported write.
   */
  public static List<Change> removalAfterHandOver(Node node, Snapshot draft, Instant now) {
    return removal(node, draft, now, List.of());
  }

  private static List<Change> removal(
      Node node, Snapshot draft, Instant now, List<Change> unreportedWrites) {
    List<Change> changes = new ArrayList<>();
    draft.cluster().ifPresent(cluster -> changes.add(banned(cluster, node, now)));
    // No agent will report on these tasks again. Orphaning them frees their resources.
    TaskStatus givenUp =
        TaskStatus.of(TaskState.ORPHANED, now, "task belonged to a node that has been removed");
    draft
        .tasksOnInOrder(node.id())
        .filter(task -> !task.state().isTerminal())
        .forEach(task -> changes.add(Change.AdvanceTask.report(task.id(), givenUp)));
    changes.addAll(VolumeChanges.beforeRemoval(draft, node));
    changes.addAll(unreportedWrites);
    changes.add(new Change.RemoveNode(node.id()));
    return VolumeSettlement.after(
        draft, changes, Volumes.on(draft, node.id()).stream().map(NodeVolume::name).toList());
  }

  private static Change banned(Cluster cluster, Node node, Instant now) {
    return new Change.PutCluster(cluster.withObject(Blacklist.with(cluster.object(), node, now)));
  }
}
