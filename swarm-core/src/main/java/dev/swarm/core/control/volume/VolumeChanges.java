package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.CopyUse;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the changes that record what the operator does to volumes. Each result is computed from
 * the given snapshot, so two results can be combined only if they concern different volume names.
 */
public final class VolumeChanges {
  private VolumeChanges() {}

  /** The data was copied: all writers follow it, and the source is left behind. */
  public static List<Change> moved(Snapshot snapshot, String name, NodeId from, NodeId to) {
    NodeVolume source = copy(snapshot, name, from);
    List<Change> changes = new ArrayList<>(UnfinishedInstalls.end(snapshot, name, to));
    changes.addAll(
        superseded(snapshot, source, replacement(snapshot, source, copy(snapshot, name, to))));
    return changes;
  }

  /**
   * Makes a restored copy the successor of {@code old}, whose own record the caller changes.
   *
   * @param mark {@link VolumeMarks#NONE} if the data is not there yet, so that its tasks must wait
   * @param lacksEarlierData whether the backup was taken after a loss, which then stays unresolved
   */
  public static List<Change> restored(
      Snapshot snapshot,
      Optional<NodeVolume> old,
      String name,
      NodeId node,
      VolumeMark mark,
      boolean lacksEarlierData) {
    NodeVolume target = copy(snapshot, name, node);
    NodeVolume replacement = replacement(snapshot, old.orElse(target), target);
    NodeVolume unresolved =
        replacement.dataLeftOn().equals(node)
            ? replacement.withLoss(NodeId.NONE, true)
            : replacement;
    NodeVolume next =
        (lacksEarlierData ? unresolved : replacement.resolved())
            .withMark(mark)
            .withState(mark.getDataId() == 0 ? State.MISSING : State.CURRENT);
    List<Change> changes = new ArrayList<>(List.of(put(next)));
    old.filter(copy -> !copy.id().equals(next.id())).stream()
        .flatMap(copy -> Volumes.writers(snapshot, copy).stream())
        .forEach(writer -> changes.add(redirect(writer, next)));
    return changes;
  }

  /** Returns {@code next} as the copy that takes over from {@code old}. */
  static NodeVolume replacement(Snapshot snapshot, NodeVolume old, NodeVolume next) {
    Map<String, NodeVolume.Departure> apart = new HashMap<>(old.departures());
    apart.values().removeIf(NodeVolume.Departure.WITH_DATA::equals);
    apart
        .keySet()
        .removeIf(name ->
            snapshot
                .serviceNamed(name)
                .flatMap(service ->
                    snapshot
                        .nodes()
                        .find(next.node())
                        .filter(node -> !VolumeUsers.admits(service, node)))
                .isEmpty());
    return current(next)
        .withServices(old.services())
        .withLoss(old.dataLeftOn(), old.outdated())
        .withDepartures(apart);
  }

  private static NodeVolume current(NodeVolume copy) {
    return copy.resolved().withState(State.CURRENT).gathering();
  }

  static List<Change> superseded(Snapshot snapshot, NodeVolume source, NodeVolume destination) {
    List<Change> changes = new ArrayList<>();
    changes.add(put(source.resolved().withState(State.LEFT_BEHIND).withDepartures(Map.of())));
    changes.add(put(destination));
    Volumes.writers(snapshot, source).forEach(writer -> changes.add(redirect(writer, destination)));
    return changes;
  }

  static Change leftBehind(NodeVolume copy) {
    // The mark of a missing copy is the expected one. It must not vouch for writes that are gone.
    boolean lost = copy.state() == State.MISSING && copy.mark().getSent() == 0;
    VolumeMark mark = lost ? copy.mark().toBuilder().clearGeneration().build() : copy.mark();
    return put(copy.resolved().withMark(mark).withState(State.LEFT_BEHIND));
  }

  /** Forgets the failed moves from a node, so that a new drain tries them again. */
  public static List<Change> forgetFailedMoves(Snapshot snapshot, NodeId node) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .filter(move -> move.source().equals(node) && move.isUnsuccessful())
        .map(VolumeOperation::id)
        .sorted()
        .<Change>map(id -> new Change.Remove(StoredKinds.VOLUME_OPERATIONS, id))
        .toList();
  }

  /** The copy is about to be written by a move or an import, so no task may use it. */
  public static List<Change> incomplete(Snapshot snapshot, String name, NodeId node) {
    return List.of(put(copy(snapshot, name, node).withState(State.INCOMPLETE)));
  }

  /** The copy has the data that the operator wants. Writers on other nodes stay there. */
  public static List<Change> imported(Snapshot snapshot, String name, NodeId node) {
    return List.of(put(accepted(copy(snapshot, name, node))));
  }

  /** Returns the copy as the current one, with whatever its node has. */
  private static NodeVolume accepted(NodeVolume copy) {
    boolean stale = copy.state() == State.MISSING && copy.mark().getSent() == 0;
    return current(stale ? copy.withMark(VolumeMarks.NONE) : copy);
  }

  /** The copy no longer exists, so its writers may start on any node. */
  public static List<Change> removed(Snapshot snapshot, String name, NodeId node) {
    List<Change> changes = new ArrayList<>();
    Volumes.writers(snapshot, copy(snapshot, name, node))
        .forEach(writer -> changes.add(new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id())));
    changes.add(new Change.Remove(StoredKinds.VOLUMES, NodeVolume.id(name, node)));
    return changes;
  }

  /**
   * Releases the tasks from the data that none must wait for after the node's removal. Only the
   * node tells which volumes are shared, and whether the operator has given its data up.
   */
  public static List<Change> beforeRemoval(Snapshot snapshot, Node node) {
    List<Change> changes = new ArrayList<>();
    if (!snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return changes;
    }
    for (NodeVolume copy : Volumes.on(snapshot, node.id())) {
      if (Volumes.isShared(snapshot, copy.name(), node.id())
          || (node.isDrainedWithoutData() && copy.isLatest())) {
        changes.addAll(removed(snapshot, copy.name(), node.id()));
      }
    }
    if (node.isDrainedWithoutData()) {
      PathHomes.on(snapshot, node.id()).map(PathHomes::release).forEach(changes::add);
    }
    return changes;
  }

  /**
   * Records the volumes that the first tasks of replicas may have written before their node could
   * report that.
   */
  public static List<Change> unreportedWrites(Snapshot snapshot, Node node) {
    if (!snapshot.has(ClusterFeature.DATA_SAFETY) || node.isDrainedWithoutData()) {
      return List.of();
    }
    return snapshot
        .tasksOnInOrder(node.id())
        .flatMap(task -> unreportedWrites(snapshot, task, node).stream())
        .toList();
  }

  private static List<Change> unreportedWrites(Snapshot snapshot, Task task, Node node) {
    List<Change> changes = new ArrayList<>();
    if (!task.occupiesNode()
        || task.isHeld()
        || !(task.slot() instanceof Slot.Replica(int replica))) {
      return changes;
    }
    String service = task.template().service().getName();
    for (Mount mount : VolumeNames.written(task.template())) {
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      String source = VolumeNames.of(mount, task.template(), task.slot(), null);
      if (Volumes.named(snapshot, name).isEmpty()
          && !Volumes.isShared(snapshot, name, node.id())
          && !snapshot
              .table(StoredKinds.VOLUME_WRITERS)
              .contains(VolumeWriter.id(service, replica, source))) {
        changes.add(
            new Change.Put<>(
                StoredKinds.VOLUMES,
                NodeVolume.of(name, node.id()).withServices(List.of(service))));
        changes.add(
            new Change.Put<>(
                StoredKinds.VOLUME_WRITERS,
                VolumeWriter.first(service, replica, source, name, node)));
      }
    }
    return changes;
  }

  /**
   * Ends the conflicts and the warnings about tasks that run without their earlier data, and
   * replies with what changed.
   *
   * @param keep the node to which the tasks return; empty to accept the copies that they use
   */
  public static Verdict<String> resolve(Snapshot snapshot, String name, Optional<Node> keep) {
    List<NodeVolume> copies = Volumes.named(snapshot, name);
    // An install that has left no data has no recorded copy.
    List<Change> abandoned =
        keep.filter(node -> Volumes.find(snapshot, name, node.id()).isEmpty())
            .map(node -> UnfinishedInstalls.end(snapshot, name, node.id()))
            .orElse(List.of());
    if (!abandoned.isEmpty()) {
      return Verdict.accept(
          Stream.concat(abandoned.stream(), giveUpLost(snapshot, copies).stream()).toList(),
          _ -> "volume " + name + " no longer waits for its restore");
    }
    if (copies.isEmpty()) {
      return Verdict.reject(Refuse.notFound("volume", name));
    }
    if (keep.isPresent()) {
      return keep(snapshot, name, copies, keep.get());
    }
    List<Change> givenUp = giveUpLost(snapshot, copies);
    if (!givenUp.isEmpty()) {
      return Verdict.accept(
          givenUp, _ -> "the tasks of volume " + name + " start without the removed node's data");
    }
    List<VolumeConflict> conflicts = VolumeConflict.of(snapshot, name);
    if (conflicts.stream().anyMatch(VolumeConflict::isUndecided)) {
      return Verdict.reject(
          Refuse.precondition(
              "cannot resolve volume %s: none of its copies is in use; choose one with --keep"
                  .formatted(name)));
    }
    List<Change> changes =
        Stream.concat(
                copies.stream().filter(NodeVolume::isUnresolved).map(c -> put(c.resolved())),
                conflicts.stream().map(conflict -> leftBehind(conflict.found())))
            .toList();
    String outcome = changes.isEmpty() ? "has nothing to resolve" : "keeps the data now in use";
    return Verdict.accept(changes, _ -> "volume " + name + " " + outcome);
  }

  /** Forgets the copies of removed nodes, for which tasks wait from feature level 12. */
  private static List<Change> giveUpLost(Snapshot snapshot, List<NodeVolume> copies) {
    if (!snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return List.of();
    }
    return copies.stream()
        .filter(copy -> copy.isLatest() && !snapshot.nodes().contains(copy.node()))
        .flatMap(copy -> removed(snapshot, copy.name(), copy.node()).stream())
        .toList();
  }

  private static Verdict<String> keep(
      Snapshot snapshot, String name, List<NodeVolume> copies, Node node) {
    NodeVolume kept = Volumes.find(snapshot, name, node.id()).orElse(null);
    if (kept == null) {
      return refuse(name, node, "no copy is recorded on that node; see 'swarm volume ls'");
    }
    Optional<String> unfit = CopyUse.KEEP.obstacle(snapshot, name, node.id());
    if (unfit.isPresent()) {
      return refuse(name, node, unfit.get());
    }
    List<VolumeWriter> returning = returning(snapshot, kept, copies);
    if (returning.isEmpty() && kept.state() == State.LEFT_BEHIND && copies.size() > 2) {
      return refuse(name, node, "several other copies exist, and no replica came from this one");
    }
    if (!returning.isEmpty() && node.isDrained()) {
      return refuse(name, node, "the node is drained; make it active first");
    }
    Optional<String> unmet =
        returning.stream()
            .flatMap(writer -> snapshot.serviceNamed(writer.service()).stream())
            .flatMap(service -> Filters.unmet(node, service.template().policy()).stream())
            .findFirst();
    if (unmet.isPresent()) {
      return refuse(name, node, "the node does not meet " + unmet.get() + "; update the service");
    }
    List<Change> changes = new ArrayList<>(UnfinishedInstalls.end(snapshot, name, node.id()));
    returning.forEach(writer -> changes.add(redirect(writer, kept)));
    for (NodeVolume other : copies) {
      List<VolumeWriter> writers = Volumes.writers(snapshot, other);
      boolean left = !writers.isEmpty() && returning.containsAll(writers);
      if ((left && other.isLatest())
          || (other.state() == State.FOUND && VolumeConflict.isSame(snapshot, kept, other))
          || (writers.isEmpty()
              && !other.equals(kept)
              && other.isLatest()
              && Volumes.isSingle(snapshot, name))) {
        changes.add(leftBehind(other));
      } else if (other.dataLeftOn().equals(node.id())
          || (other.isUnresolved() && other.state() == State.LEFT_BEHIND)) {
        changes.add(put(other.resolved()));
      }
    }
    List<String> services =
        Stream.concat(kept.services().stream(), returning.stream().map(VolumeWriter::service))
            .distinct()
            .toList();
    changes.add(put(accepted(kept).withServices(services)));
    String outcome = returning.isEmpty() ? "" : ", and its tasks restart there";
    return Verdict.accept(
        changes,
        _ -> "volume %s keeps the data on node %s%s".formatted(name, node.name(), outcome));
  }

  /**
   * Returns the writers that left {@code kept}. If it has never had any, as after an import,
   * returns those of the only other copy that has writers.
   */
  private static List<VolumeWriter> returning(
      Snapshot snapshot, NodeVolume kept, List<NodeVolume> copies) {
    List<VolumeWriter> all =
        copies.stream().flatMap(copy -> Volumes.writers(snapshot, copy).stream()).toList();
    List<VolumeWriter> left =
        all.stream().filter(writer -> writer.formerNodes().contains(kept.node())).toList();
    List<NodeId> used = all.stream().map(VolumeWriter::node).distinct().toList();
    return left.isEmpty() && used.size() == 1 && !used.contains(kept.node()) ? all : left;
  }

  private static Verdict<String> refuse(String name, Node node, String why) {
    return Verdict.reject(
        Refuse.precondition(
            "cannot keep volume %s on node %s: %s".formatted(name, node.name(), why)));
  }

  private static NodeVolume copy(Snapshot snapshot, String name, NodeId node) {
    return Volumes.find(snapshot, name, node).orElseGet(() -> NodeVolume.of(name, node));
  }

  private static Change put(NodeVolume copy) {
    return new Change.Put<>(StoredKinds.VOLUMES, copy);
  }

  private static Change redirect(VolumeWriter writer, NodeVolume copy) {
    return new Change.Put<>(StoredKinds.VOLUME_WRITERS, writer.at(copy, true));
  }
}
