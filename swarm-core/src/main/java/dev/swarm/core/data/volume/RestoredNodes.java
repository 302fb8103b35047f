package dev.swarm.core.data.volume;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupPlan;
import java.util.Optional;

/**
 * Distinguishes the nodes that a restored backup lists from the machines that have joined since.
 */
public final class RestoredNodes {
  /**
   * The status message of a node that the backup lists and that has not reconnected. Such a node
   * becomes Down soon after the restore ends.
   */
  public static final String AWAITED = "has not reconnected since the swarm was restored";

  private RestoredNodes() {}

  /**
   * Whether the node has joined during an unfinished restore from a repository. Nothing on its disk
   * counts as the swarm's data, even if the machine was a member.
   */
  public static boolean isNew(Snapshot state, NodeId node) {
    return restoring(state)
        .filter(plan -> !plan.getRestoredNodesList().contains(node.value()))
        .isPresent();
  }

  /** Whether the managers know the node and its tasks only from the backup. */
  public static boolean isAwaited(Node node) {
    return node.status().message().startsWith(AWAITED);
  }

  /** Whether an unfinished restore from a repository has yet to give the node's data to another. */
  public static boolean awaitsSuccessor(Snapshot state, Node node) {
    return isAwaited(node) && restoring(state).isPresent();
  }

  /**
   * Records that a node which joined after the backup was taken has survived and contacted the
   * managers, so that {@link #isNew} does not apply to it.
   */
  public static Optional<Change> reconnected(Snapshot state, NodeId node) {
    return restoring(state)
        .map(plan -> plan.toBuilder().addRestoredNodes(node.value()))
        .map(plan -> new BackupObject(Meta.NONE, BackupData.newBuilder().setPlan(plan).build()))
        .map(object -> new Change.Put<>(StoredKinds.BACKUPS, object));
  }

  private static Optional<BackupPlan> restoring(Snapshot state) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.PLAN_ID)
        .map(object -> object.data().getPlan())
        .filter(plan -> plan.getRestoredNodesCount() > 0);
  }

  /**
   * Whether {@code next} may be the machine of {@code old} under a new node ID: the operator has
   * finished a restore in which {@code old} did not reconnect, and {@code next} has restored the
   * swarm or joined since.
   */
  public static boolean mayReplace(Snapshot state, Node old, Node next) {
    return !state.holdsStill()
        && isAwaited(old)
        && next.meta().createdAtMillis() >= old.status().since().toEpochMilli();
  }
}
