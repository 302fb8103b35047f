package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The only place that makes another copy current without the operator: if a move sent the data
 * there, if no other copy has it, or if a restore finds its writer running there or its disk under
 * a new node ID. Any other copy stays a {@link VolumeConflict}.
 */
public final class VolumeSettlement {
  private final Snapshot snapshot;
  private final String name;

  private VolumeSettlement(Snapshot snapshot, String name) {
    this.snapshot = snapshot;
    this.name = name;
  }

  /** Returns {@code facts} and the changes that follow from them for these volumes. */
  public static List<Change> after(Snapshot before, List<Change> facts, Collection<String> names) {
    List<Change> changes = new ArrayList<>(facts);
    if (!names.isEmpty()) {
      Snapshot state = DataGate.after(before, facts);
      for (String name : names) {
        List<Change> followed = new VolumeSettlement(state, name).follow();
        Snapshot next = followed.isEmpty() ? state : DataGate.after(state, followed);
        changes.addAll(followed);
        changes.addAll(new VolumeSettlement(next, name).retireSent());
      }
    }
    return changes;
  }

  /** Returns the changes that follow from the end of a restore. */
  public static List<Change> afterRestore(Snapshot resumed) {
    return after(
        resumed,
        List.of(),
        Volumes.all(resumed).stream()
            .filter(copy -> copy.state() == State.FOUND)
            .map(NodeVolume::name)
            .distinct()
            .toList());
  }

  /**
   * Lets a task that a restore found running on the node keep its copies, unless the restore has
   * installed a backup in their place.
   */
  public static List<Change> keepRunning(Snapshot snapshot, NodeId node, String service) {
    return Volumes.on(snapshot, node).stream()
        .flatMap(copy -> VolumeConflict.of(snapshot, copy.name()).stream())
        .filter(one -> one.found().node().equals(node) && one.first().services().contains(service))
        .filter(one -> !Volumes.isBeingWritten(snapshot, one.first()))
        .filter(one -> one.first().mark().getBranch() <= Generations.restoredAt(snapshot))
        .flatMap(one ->
            new VolumeSettlement(snapshot, one.volume())
                .supersede(one.first(), one.found(), true).stream())
        .toList();
  }

  private List<Change> follow() {
    List<NodeVolume> copies = Volumes.named(snapshot, name);
    List<Change> changes = new ArrayList<>();
    List<NodeVolume> taken = new ArrayList<>();
    for (NodeVolume old : copies) {
      if (old.isLatest() && !taken.contains(old)) {
        List<NodeVolume> others =
            copies.stream()
                .filter(other -> isCandidate(old, other) && !taken.contains(other))
                .sorted(Comparator.comparingLong(other -> -other.mark().getGeneration()))
                .toList();
        List<NodeVolume> own =
            others.stream().filter(other -> isOwnDisk(old, other, others)).toList();
        boolean returned = own.size() == 1;
        Optional<NodeVolume> successor =
            returned ? Optional.of(own.getFirst()) : replacement(old, others);
        successor.ifPresent(next -> {
          taken.addAll(List.of(old, next));
          changes.addAll(supersede(old, next, !returned && !continues(old, next)));
        });
      }
    }
    return changes;
  }

  /**
   * Whether {@code found} is the recorded copy itself, on a machine that has a new node ID since a
   * restore. The restoring machine may also have a new name.
   */
  private boolean isOwnDisk(NodeVolume old, NodeVolume found, List<NodeVolume> newestFirst) {
    Node former = snapshot.nodes().get(old.node());
    Node node = snapshot.nodes().get(found.node());
    return former != null
        && node != null
        && RestoredNodes.mayReplace(snapshot, former, node)
        && found.mark().getGeneration() >= old.mark().getGeneration()
        && found.mark().getGeneration() == newestFirst.getFirst().mark().getGeneration()
        && (node.hostname().equals(former.hostname())
            || (node.role() == NodeRole.MANAGER
                && newestFirst.size() == 1
                && continues(old, found)));
  }

  private boolean isCandidate(NodeVolume old, NodeVolume other) {
    return VolumeConflict.isSame(snapshot, old, other)
        && switch (other.state()) {
          case FOUND -> true;
          case INCOMPLETE -> isForgotten(other.mark().getGeneration()); // its move has ended since
          case CURRENT -> old.state() == State.MISSING && old.mark().getSent() != 0;
          case LEFT_BEHIND, MISSING -> false;
        };
  }

  private Optional<NodeVolume> replacement(NodeVolume old, List<NodeVolume> newestFirst) {
    if (newestFirst.isEmpty()) {
      return Optional.empty();
    }
    NodeVolume next = newestFirst.getFirst();
    Optional<Node> node = snapshot.nodes().find(old.node());
    boolean alone = newestFirst.stream().skip(1).allMatch(other -> wasSentTo(other, next));
    boolean follows;
    if (node.isEmpty()) {
      // A restore gives its copy a later generation, on a new branch.
      follows =
          continues(old, next)
              || next.mark().getGeneration() > old.mark().getGeneration()
              || !isAwaited(old);
    } else if (old.state() == State.MISSING) {
      follows =
          continues(old, next)
              && (old.mark().getSent() != 0 || !Volumes.isBeingWritten(snapshot, old));
    } else {
      // Only a move continues a branch elsewhere. A source that is there must confirm the move.
      follows =
          continues(old, next)
              && old.mark().getDataId() != 0
              && next.mark().getGeneration() > old.mark().getGeneration()
              && isForgotten(next.mark().getGeneration())
              && !node.get().isReady();
    }
    return Optional.of(next).filter(copy -> follows && alone);
  }

  /**
   * Whether a service waits for a removed node's data, so that an older copy must not replace it.
   */
  private boolean isAwaited(NodeVolume old) {
    VolumeRule rule = new VolumeRule(snapshot);
    List<Service> services = Volumes.services(snapshot, old);
    VolumeRule.Home home = new VolumeRule.Home(name, old.node(), false);
    return old.mark().getDataId() != 0
        && (services.isEmpty()
            ? snapshot.has(ClusterFeature.DATA_SAFETY)
            : services.stream().anyMatch(service -> rule.isLost(service, home)));
  }

  /** Whether a generation dates from the time between the backup and its restore. */
  private boolean isForgotten(long generation) {
    return generation < Generations.restoredAt(snapshot);
  }

  /** Whether {@code next} has the data that is recorded for {@code old}. */
  private static boolean continues(NodeVolume old, NodeVolume next) {
    VolumeMark known = old.mark();
    return next.mark().getBranch() == known.getBranch()
        && next.mark().getGeneration() >= Math.max(known.getGeneration(), known.getSent());
  }

  private static boolean wasSentTo(NodeVolume source, NodeVolume later) {
    return source.mark().getSent() != 0 && later.mark().getGeneration() >= source.mark().getSent();
  }

  private List<Change> supersede(NodeVolume old, NodeVolume newer, boolean lacksWrites) {
    boolean removed = !snapshot.nodes().contains(old.node());
    long sent = newer.mark().getSent();
    boolean movedOn =
        sent > old.mark().getSent() && (isForgotten(sent) || old.services().isEmpty());
    NodeVolume next = VolumeChanges.replacement(snapshot, old, newer);
    if (lacksWrites && old.mark().getDataId() != 0) {
      next = removed ? next.withLoss(NodeId.NONE, true) : next.withLoss(old.node(), false);
    }
    List<Change> changes =
        new ArrayList<>(
            VolumeChanges.superseded(
                snapshot, old, next.withState(movedOn ? State.MISSING : State.CURRENT)));
    if (snapshot.nodes().find(old.node()).filter(Node::isReady).isEmpty()
        && newer.mark().getGeneration() >= old.mark().getGeneration()) {
      changes.addAll(UnfinishedInstalls.transfer(snapshot, old.node(), newer.node()));
    }
    if (removed) {
      changes.add(new Change.Remove(StoredKinds.VOLUMES, old.id()));
    }
    return changes;
  }

  /**
   * Marks a found copy as left behind if it was the source of a move. It has no write that the
   * later copies lack, so it is no conflict.
   */
  private List<Change> retireSent() {
    List<NodeVolume> copies = Volumes.named(snapshot, name);
    return copies.stream()
        .filter(copy -> copy.state() == State.FOUND)
        .filter(copy ->
            copies.stream()
                .filter(later -> later.isLatest() || later.state() == State.FOUND)
                .anyMatch(later ->
                    VolumeConflict.isSame(snapshot, copy, later) && wasSentTo(copy, later)))
        .map(VolumeChanges::leftBehind)
        .toList();
  }
}
