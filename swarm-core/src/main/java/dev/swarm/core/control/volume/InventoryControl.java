package dev.swarm.core.control.volume;

import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records the volumes that a node reports. A report confirms the records, or adds a found copy;
 * {@link VolumeSettlement} decides whether that copy takes over.
 */
public final class InventoryControl {
  private final Snapshot snapshot;
  private final NodeId node;
  private final long restoredAt;
  private final List<Change> changes = new ArrayList<>();
  private final Set<String> changedNames = new TreeSet<>();

  private InventoryControl(Snapshot snapshot, NodeId node) {
    this.snapshot = snapshot;
    this.node = node;
    restoredAt = Generations.restoredAt(snapshot);
  }

  /** Records a node's volumes, and replies false if the node must report them again later. */
  public static Decision<Boolean> record(NodeId node, VolumeInventory inventory) {
    return (draft, context) -> {
      if (inventory.getMarksCount() > VolumeMarks.REPORTED_MAX
          || inventory.getUnmarked().getNamesCount() > VolumeMarks.REPORTED_MAX) {
        return Verdict.reject(Refuse.invalid("the node reported too many volumes"));
      }
      boolean stored = draft.nodes().contains(node) && !RestoredNodes.isNew(draft, node);
      return Verdict.accept(
          stored ? changes(draft, node, inventory, context) : List.of(), snapshot -> stored);
    };
  }

  /** Whether a report is worth a decision. Most nodes of a large swarm have no volumes. */
  public static boolean mayChange(Snapshot snapshot, NodeId node, VolumeInventory inventory) {
    return inventory.getMarksCount() > 0
        || snapshot.volumeIndex().byNode().contains(node)
        || !UnmarkedVolumeChanges.of(snapshot, node, inventory).isEmpty();
  }

  private static List<Change> changes(
      Snapshot draft, NodeId node, VolumeInventory inventory, Decision.Context context) {
    List<Change> all =
        new ArrayList<>(
            AnonymousVolumeControl.record(
                draft,
                draft.nodes().find(node).orElseThrow(),
                inventory.getAnonymousList(),
                context));
    Snapshot recorded = all.isEmpty() ? draft : DataGate.after(draft, all);
    all.addAll(new InventoryControl(recorded, node).compare(inventory));
    all.addAll(UnmarkedVolumeChanges.of(draft, node, inventory));
    return all;
  }

  /** Records when a copy was last written, unless a writer has started on it since the request. */
  public static Decision<Boolean> recordLastWrite(NodeVolume asked, ListVolumesResponse answer) {
    return (draft, context) -> {
      long reported =
          answer.getCopiesList().stream().mapToLong(VolumeCopy::getLastWrite).max().orElse(0);
      VolumeMark mark =
          asked.mark().toBuilder()
              .setLastWrite(Math.clamp(reported, 0, context.now().getEpochSecond()))
              .build();
      return Verdict.accept(
          Volumes.find(draft, asked.name(), asked.node())
              .filter(copy -> copy.mark().equals(asked.mark()) && !mark.equals(asked.mark()))
              .<Change>map(copy -> new Change.Put<>(StoredKinds.VOLUMES, copy.withMark(mark)))
              .stream()
              .toList(),
          snapshot -> true);
    };
  }

  private List<Change> compare(VolumeInventory inventory) {
    VolumeInventory.Builder valid = inventory.toBuilder();
    inventory.getMarksMap().keySet().stream()
        .filter(name -> VolumeProtocol.nameProblem(name).isPresent())
        .forEach(valid::removeMarks);
    changes.addAll(UnfinishedInstalls.reported(snapshot, node, valid.build()));
    for (NodeVolume copy : Volumes.on(snapshot, node)) {
      if (isAbsent(inventory, copy.name())
          && copy.mark().getDataId() != 0
          && (!inventory.getTruncated() || copy.services().isEmpty())) {
        gone(copy);
      }
    }
    new TreeMap<>(valid.getMarksMap())
        .forEach((name, mark) -> {
          if (mark.getDataId() != 0) {
            reported(
                name,
                mark.toBuilder()
                    .clearLastWrite()
                    .clearUnfinished()
                    .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                    .build());
          }
        });
    return VolumeSettlement.after(snapshot, changes, changedNames);
  }

  /**
   * Whether the node has no data in the volume. A node lists an empty volume only while its restore
   * is unfinished, and that counts as absent.
   */
  private static boolean isAbsent(VolumeInventory inventory, String name) {
    VolumeMark mark = inventory.getMarksMap().get(name);
    return mark == null || (mark.getDataId() == 0 && mark.getUnfinished() != 0);
  }

  private void gone(NodeVolume copy) {
    if (copy.state() == State.INCOMPLETE) {
      put(copy.withMark(VolumeMarks.NONE));
    } else if (copy.isLatest() && Volumes.isGuarded(snapshot, copy)) {
      put(copy.withState(State.MISSING));
    } else {
      changes.addAll(VolumeChanges.removed(snapshot, copy.name(), node));
    }
  }

  private void reported(String name, VolumeMark mark) {
    Optional<NodeVolume> recorded = Volumes.find(snapshot, name, node);
    NodeVolume old = recorded.orElseGet(() -> NodeVolume.of(name, node).withState(State.FOUND));
    boolean same = old.mark().toBuilder().clearLastWrite().build().equals(mark);
    if (same && (old.state() != State.MISSING || mark.getSent() != 0)) {
      return;
    }
    if (old.isLatest()) {
      verify(old, mark);
    } else {
      challenge(old.withMark(mark), recorded.isEmpty());
    }
  }

  private void verify(NodeVolume old, VolumeMark mark) {
    NodeVolume copy = old.withMark(mark);
    if (!VolumeMarks.lacks(mark, old.mark(), restoredAt)) {
      put(copy.withState(State.CURRENT));
    } else if (mark.getGeneration() < old.mark().getGeneration()) {
      put(Volumes.isGuarded(snapshot, old) ? old.withState(State.MISSING) : copy);
    } else {
      put(copy.withState(State.MISSING)); // a move has sent it away
    }
  }

  /** Records a copy that tasks do not use. */
  private void challenge(NodeVolume copy, boolean isNew) {
    NodeVolume latest = VolumeConflict.latestLike(snapshot, copy).orElse(null);
    VolumeMark mark = copy.mark();
    if (latest == null) {
      // Tasks must wait for the move's destination.
      boolean sentAway =
          isNew
              && mark.getSent() != 0
              && Volumes.named(snapshot, copy.name()).stream()
                  .noneMatch(other ->
                      other.state() == State.FOUND && VolumeConflict.isSame(snapshot, other, copy));
      put(sentAway ? copy.withState(State.MISSING) : copy);
    } else if (mark.getGeneration() > latest.mark().getGeneration()) {
      // A task that takes over on this copy has started on older data.
      put(
          copy.state() == State.LEFT_BEHIND
              ? copy.withState(State.FOUND).withLoss(NodeId.NONE, true)
              : copy);
    } else if (!isNew || mark.getGeneration() == latest.mark().getGeneration()) {
      put(copy);
    } else if (!latest.dataLeftOn().isNone() && !snapshot.nodes().contains(latest.dataLeftOn())) {
      put(copy.withState(State.LEFT_BEHIND));
      put(latest.withLoss(node, latest.outdated())); // the removed node has joined again
    } else {
      // On one branch, a later generation has all writes of an earlier one.
      put(mark.getBranch() == latest.mark().getBranch() ? copy.withState(State.LEFT_BEHIND) : copy);
    }
  }

  private void put(NodeVolume copy) {
    if (Volumes.named(snapshot, copy.name()).stream().anyMatch(one -> !one.node().equals(node))) {
      changedNames.add(copy.name());
    }
    if (!Volumes.find(snapshot, copy.name(), copy.node()).equals(Optional.of(copy))) {
      changes.add(new Change.Put<>(StoredKinds.VOLUMES, copy));
    }
  }
}
