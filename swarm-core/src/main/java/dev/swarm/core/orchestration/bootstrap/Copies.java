package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.SeatLabel;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PluginDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules for copies of an application that bootstrap their swarm, and have no operator. */
public final class Copies {
  /** Marks the node of such a copy, which joins again by itself if it was removed. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Bootstrap").setName("embedded").build();

  /** How long the copies must be stable before tasks spread. */
  public static final Duration SPREAD_AFTER = Duration.ofSeconds(30);

  /** The label of a former manager whose listed peer is now the node with this ID. */
  static final String REPLACED_BY = "dev.swarm.replaced-by";

  private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  private static final Set<String> AUTOMATIC_LABELS = Set.of(SeatLabel.KEY, ReadmissionGate.LABEL);

  private Copies() {}

  public static boolean isCopy(Node node) {
    return node.description().getEngine().getPluginsList().contains(PLUGIN);
  }

  /** Whether this node makes each {@link VoterChange} while it leads. */
  public static boolean followsPeerList(Node node) {
    return isCopy(node) && node.runsSupportedDaemon();
  }

  /**
   * Returns the token that a holder of the bootstrap secret may have for this node. The secret must
   * not give a manager's identity, or one that is still usable.
   */
  public static Optional<JoinToken> readmissionToken(Snapshot state, NodeId id, Instant now)
      throws CredentialException {
    return state.nodes().find(id).filter(Copies::isCopy).isPresent()
        ? Readmission.forExpiredWorker(state, id, now)
        : Optional.empty();
  }

  /**
   * Readmits a copy after a restore, at the request of a holder of the bootstrap secret. The secret
   * would also let that copy join as a new node.
   */
  public static Decision<NodeId> readmitAfterRestore(NodeId id) {
    return (draft, context) ->
        Verdict.accept(
            draft.nodes().find(id).filter(ReadmissionGate::refuses).stream()
                .<Change>map(node -> new Change.PutNode(ReadmissionGate.openedTo(node)))
                .toList(),
            _ -> id);
  }

  /**
   * Returns since when no copy has started or stopped; {@link Instant#MAX} while one restarts, and
   * empty if the swarm has no copies.
   */
  public static Optional<Instant> stableSince(Snapshot state) {
    return state.nodes().stream()
        .filter(Copies::isCopy)
        .map(Copies::settledAt)
        .max(Comparator.naturalOrder());
  }

  private static Instant settledAt(Node node) {
    if (node.isReady()) {
      return node.status().since();
    }
    return node.isDown() ? Instant.EPOCH : Instant.MAX;
  }

  /**
   * Whether this is an absent copy that needs no attention: no task waits for it, and the leader
   * will remove it. Every deploy without volumes leaves such nodes.
   */
  public static boolean hasDeparted(Snapshot state, NodeId id) {
    Node node = state.nodes().get(id);
    return node != null
        && (node.isDown() || node.isOnBreak())
        && isCopy(node)
        && isDisposable(state, node)
        && state.tasksOnInOrder(id).noneMatch(task -> awaitedUntil(state, task, node).isPresent());
  }

  /** Returns when a Down worker is removed; never if it has data, or an operator's settings. */
  public static Optional<Instant> forgottenAt(Snapshot state, Node node) {
    if (!node.isDown() || !isDisposable(state, node)) {
      return Optional.empty();
    }
    boolean replaced = isReplaced(node);
    List<Instant> waits = new ArrayList<>();
    waits.add(node.status().since().plus(replaced ? Duration.ZERO : FORGET_AFTER));
    // A removal would end the waits of --on-disconnect and --reschedule-after.
    for (Task task : state.tasksOnInOrder(node.id()).filter(Task::occupiesNode).toList()) {
      ReplacementPolicy.fencedUntil(task, node).ifPresent(waits::add);
      if (!replaced) {
        awaitedUntil(state, task, node).ifPresent(waits::add);
      }
    }
    return waits.stream().max(Comparator.naturalOrder());
  }

  private static boolean isDisposable(Snapshot state, Node node) {
    NodeSpec spec = node.spec();
    boolean untouched =
        isCopy(node)
            && node.isActive()
            && AUTOMATIC_LABELS.containsAll(spec.getAnnotations().getLabelsMap().keySet());
    return node.role() == NodeRole.WORKER
        && spec.getDesiredRole() == NodeRole.WORKER
        && (isReplaced(node) || untouched)
        && !Volumes.hasData(state, node.id());
  }

  private static boolean isReplaced(Node node) {
    return node.spec().getAnnotations().containsLabels(REPLACED_BY);
  }

  private static Optional<Instant> awaitedUntil(Snapshot state, Task task, Node node) {
    return state
        .services()
        .find(task.serviceId())
        .filter(service ->
            task.isRunnable() && (task.slot() instanceof Slot.Replica || service.mode().isJob()))
        .map(service -> VolumeRule.delay(state, service, task).endsAt(node.status().since()));
  }
}
