package dev.swarm.core.control.volume;

import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reconciles the records with the volumes that a node reports. The records decide which copy is
 * current, unless they cannot know: after a restore, or if a disk returns under a new node ID.
 */
public final class InventoryControl {
  private final Snapshot snapshot;
  private final NodeId node;
  private final long restoredAt;
  private final List<Change> changes = new ArrayList<>();

  private InventoryControl(Snapshot snapshot, NodeId node) {
    this.snapshot = snapshot;
    this.node = node;
    restoredAt = Generations.restoredAt(snapshot);
  }

  /** Records a node's volumes, and replies whether the swarm's feature level can store them. */
  public static Decision<Boolean> record(NodeId node, VolumeInventory inventory) {
    return (draft, context) -> {
      if (inventory.getMarksCount() > VolumeMarks.REPORTED_MAX) {
        return Verdict.reject(Refuse.invalid("the node reported too many volumes"));
      }
      boolean stored =
          draft.featureLevel() >= FeatureLevel.VOLUME_MARKS && draft.nodes().contains(node);
      return Verdict.accept(
          stored ? new InventoryControl(draft, node).compare(inventory) : List.of(),
          snapshot -> stored);
    };
  }

  private List<Change> compare(VolumeInventory inventory) {
    for (NodeVolume copy : Volumes.on(snapshot, node)) {
      if (!inventory.containsMarks(copy.name())
          && copy.mark().getDataId() != 0
          && (!inventory.getTruncated() || copy.services().isEmpty())) {
        gone(copy);
      }
    }
    new TreeMap<>(inventory.getMarksMap())
        .forEach(
            (name, mark) -> {
              if (mark.getDataId() != 0 && VolumeProtocol.nameProblem(name).isEmpty()) {
                reported(
                    name,
                    mark.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build());
              }
            });
    return changes;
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
    if (old.mark().equals(mark) && (old.state() != State.MISSING || mark.getSent() != 0)) {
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
      rival(copy)
          .filter(other -> other.mark().getGeneration() >= mark.getSent())
          .ifPresentOrElse(
              newer -> supersede(copy, newer), () -> put(copy.withState(State.MISSING)));
    }
  }

  private void challenge(NodeVolume copy, boolean isNew) {
    NodeVolume rival = rival(copy).orElse(null);
    if (rival != null && (isNewer(copy, rival) || (isNew && isSameDisk(copy, rival)))) {
      supersede(rival, copy);
      return;
    }
    boolean older = rival != null && copy.mark().getGeneration() < rival.mark().getGeneration();
    if (copy.state() != State.FOUND || (!older && copy.mark().getSent() == 0)) {
      put(copy);
    } else if (rival == null) {
      put(isNew ? copy.withState(State.MISSING) : copy);
    } else {
      put(copy.withState(State.LEFT_BEHIND));
      if (!rival.dataLeftOn().isNone() && !snapshot.nodes().contains(rival.dataLeftOn())) {
        put(rival.withLoss(node, rival.outdated())); // the removed node has joined again
      }
    }
  }

  /** Returns the copy of the same data, on another node, that counts as the newest. */
  private Optional<NodeVolume> rival(NodeVolume copy) {
    return Volumes.named(snapshot, copy.name()).stream()
        .filter(
            other ->
                !other.node().equals(node) && (other.isLatest() || other.state() == State.FOUND))
        .filter(
            other ->
                other.mark().getDataId() == copy.mark().getDataId()
                    || (other.mark().getDataId() == 0 && hasSameHostname(other)))
        .max(
            Comparator.comparing(NodeVolume::isLatest)
                .thenComparingLong(other -> other.mark().getGeneration()));
  }

  /**
   * A start that these managers know did not take over, such as a cancelled failover, does not
   * count.
   */
  private boolean isNewer(NodeVolume copy, NodeVolume rival) {
    long generation = copy.mark().getGeneration();
    return generation > rival.mark().getGeneration()
        && (generation < restoredAt
            || (rival.services().isEmpty()
                && rival.state() != State.CURRENT
                && copy.state() == State.FOUND));
  }

  private boolean isSameDisk(NodeVolume copy, NodeVolume rival) {
    boolean absent = snapshot.nodes().find(rival.node()).filter(Node::isReady).isEmpty();
    if (rival.mark().getDataId() == 0) {
      return absent;
    }
    return copy.mark().getGeneration() >= rival.mark().getGeneration()
        && copy.mark().getBranch() == rival.mark().getBranch()
        && (absent || hasSameHostname(rival) || rival.state() == State.MISSING);
  }

  private boolean hasSameHostname(NodeVolume other) {
    return snapshot
        .nodes()
        .find(other.node())
        .map(Node::hostname)
        .equals(snapshot.nodes().find(node).map(Node::hostname));
  }

  private void supersede(NodeVolume old, NodeVolume newer) {
    VolumeMark mark = newer.mark();
    // The newer copy lacks writes of the old one, which the operator may prefer.
    boolean diverged =
        old.isLatest()
            && old.mark().getDataId() != 0
            && mark.getBranch() > old.mark().getGeneration();
    boolean movedOn =
        mark.getSent() > old.mark().getSent()
            && (mark.getSent() < restoredAt || old.services().isEmpty());
    NodeVolume next = VolumeChanges.successor(snapshot, old, newer);
    if (diverged) {
      next = next.withLoss(old.node(), false);
    }
    State state = old.state() == State.FOUND ? State.FOUND : State.CURRENT;
    changes.addAll(
        VolumeChanges.superseded(snapshot, old, next.withState(movedOn ? State.MISSING : state)));
    if (!snapshot.nodes().contains(old.node())) {
      changes.add(new Change.Remove(StoredKinds.VOLUMES, old.id()));
    }
  }

  private void put(NodeVolume copy) {
    if (!Volumes.find(snapshot, copy.name(), copy.node()).equals(Optional.of(copy))) {
      changes.add(new Change.Put<>(StoredKinds.VOLUMES, copy));
    }
  }
}
