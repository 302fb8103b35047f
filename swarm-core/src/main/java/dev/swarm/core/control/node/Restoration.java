package dev.swarm.core.control.node;

import dev.swarm.core.control.volume.VolumeSettlement;
import dev.swarm.core.data.csi.RestoredAttachments;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.User;
import dev.swarm.core.placement.job.RestoredJobs;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.JoinTokens;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores a cluster from a backup. Orchestration is {@link Snapshot#holdsStill paused} until the
 * operator confirms that all surviving nodes have reconnected, because until then it is unknown
 * which tasks run where. Object version numbers jump ahead, so that none issued after the backup is
 * reused.
 */
public final class Restoration {
  /** The most changes per Raft entry: each takes about 200 bytes of the entry's 2 MiB. */
  private static final int CHANGES_MAX = 4000;

  private Restoration() {}

  /**
   * Returns the cluster state to start from after restoring the backup {@code kept}.
   *
   * @param manager the only manager; the former managers become workers, and all other nodes
   *     {@linkplain ReadmissionGate need readmission}
   */
  public static Snapshot begin(Snapshot kept, Node manager, Instant now) {
    Instant at = now.isAfter(kept.at()) ? now : kept.at();
    // A backup's time may be in the future, and would then be equal for all of its restores.
    Generations.Start start = Generations.after(kept, now);
    List<Change> changes = new ArrayList<>();
    kept.cluster()
        .map(cluster ->
            FencingTokens.afterRestore(start.storedIn(cluster), start.index(), kept, now))
        .ifPresent(cluster -> changes.add(withOrchestrationPaused(cluster, true)));
    kept.nodes().stream()
        .sorted(Comparator.comparing(Node::id))
        .map(node -> awaited(node, at))
        .forEach(node -> changes.add(new Change.PutNode(node)));
    changes.add(new Change.PutNode(manager));
    changes.addAll(RestoredAttachments.mark(kept));
    changes.addAll(RestoredJobs.recordRuns(kept));
    changes.addAll(RestoredJobs.skipNodesWithoutTask(kept));
    // Any user may have been removed, and any credential replaced, after the backup.
    kept.table(StoredKinds.USERS).stream()
        .sorted(Comparator.comparing(User::id))
        .forEach(user -> changes.add(new Change.Put<>(StoredKinds.USERS, user.revoked())));
    return kept.apply(start.index(), at, changes).snapshot();
  }

  /**
   * Returns a backup's state with new join tokens, and without those that have limits. Any of them
   * may have been revoked or used up after the backup.
   */
  public static Snapshot withNewJoinTokens(Snapshot kept, JoinTokens tokens) {
    Cluster cluster = kept.cluster().orElseThrow();
    var object = cluster.object().toBuilder();
    object.getRootCaBuilder().setJoinTokens(tokens);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.PutCluster(cluster.withObject(object.build())));
    kept.invitations().stream()
        .forEach(invitation -> changes.add(new Change.RemoveInvitation(invitation.id())));
    return after(kept, changes, kept.at());
  }

  /** Returns a number that rises with each restore; 0 if the cluster was never restored. */
  public static int generation(Snapshot snapshot) {
    return Generations.of(snapshot);
  }

  private static Node awaited(Node node, Instant at) {
    return ReadmissionGate.closedTo(ForceNewCluster.asWorker(node))
        .withStatus(
            new Node.Status(Node.State.UNKNOWN, RestoredNodes.AWAITED, node.status().addr(), at));
  }

  /**
   * A running task that is not in the backup and cannot be kept. It is stopped when the restore
   * finishes.
   */
  public record Unknown(NodeId node, Returned.Told task, String reason) {}

  /** Returns the running tasks that the backup lacks and that cannot be kept after the restore. */
  public static List<Unknown> unknown(Snapshot snapshot, List<Returned> nodes) {
    Snapshot later = after(snapshot, gone(snapshot, nodes, snapshot.at()), snapshot.at());
    List<Unknown> unknown = new ArrayList<>();
    for (Returned node : nodes) {
      for (Returned.Told task : node.unknown(later)) {
        Optional<String> rejectionReason = node.rejectionReason(later, task);
        if (rejectionReason.isPresent()) {
          unknown.add(new Unknown(node.node(), task, rejectionReason.get()));
        } else {
          later = after(later, node.takeOver(later, task), later.at());
        }
      }
    }
    return unknown;
  }

  private static List<Change> gone(Snapshot snapshot, List<Returned> nodes, Instant now) {
    Set<NodeId> reported = nodes.stream().map(Returned::node).collect(Collectors.toSet());
    return Stream.concat(
            nodes.stream().flatMap(node -> node.gone(snapshot, now).stream()),
            RestoredJobs.cancelUnstarted(snapshot, reported).stream())
        .toList();
  }

  /**
   * Finishes a restore from backup and resumes orchestration. Tasks that their nodes no longer have
   * are marked ORPHANED, and running tasks that the backup lacks are recorded if possible. The
   * changes may not fit in one Raft entry, so submit this again until the result is true.
   *
   * @param nodes the reconnected nodes and their tasks
   */
  public static Decision<Boolean> finish(List<Returned> nodes) {
    return (draft, context) -> {
      if (!draft.holdsStill()) {
        return Verdict.reject(
            Rejection.invalid(
                "there is nothing to finish: this swarm was not restored from a backup, or the"
                    + " restore is already finished"));
      }
      List<Change> gone = gone(draft, nodes, context.now());
      List<Change> changes = new ArrayList<>(gone.subList(0, Math.min(gone.size(), CHANGES_MAX)));
      Snapshot now = after(draft, changes, context.now());
      for (Returned node : nodes) {
        for (Returned.Told task : node.unknown(now)) {
          List<Change> kept = VolumeSettlement.keepRunning(now, node.node(), task.serviceName());
          if (!kept.isEmpty()) {
            changes.addAll(kept);
            now = after(now, kept, context.now());
          }
          if (changes.size() < CHANGES_MAX && node.rejectionReason(now, task).isEmpty()) {
            List<Change> takeOver = node.takeOver(now, task);
            changes.addAll(takeOver);
            now = after(now, takeOver, context.now());
          } else if (changes.size() < CHANGES_MAX && task.runs()) {
            draft
                .serviceNamed(task.serviceName())
                .ifPresent(
                    service -> changes.addAll(HeldPaths.foundOn(draft, service, node.node())));
          }
        }
      }
      boolean all = changes.size() < CHANGES_MAX;
      if (all) {
        draft.cluster().ifPresent(cluster -> changes.add(withOrchestrationPaused(cluster, false)));
        changes.addAll(VolumeSettlement.afterRestore(after(draft, changes, context.now())));
      }
      return Verdict.accept(changes, snapshot -> all);
    };
  }

  private static Snapshot after(Snapshot snapshot, List<Change> changes, Instant now) {
    return snapshot.apply(snapshot.index() + 1, now, changes).snapshot();
  }

  private static Change withOrchestrationPaused(Cluster cluster, boolean still) {
    return new Change.PutCluster(
        cluster.withObject(cluster.object().toBuilder().setHoldsStill(still).build()));
  }
}
