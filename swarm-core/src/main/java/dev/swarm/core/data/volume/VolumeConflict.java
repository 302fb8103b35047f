package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Two copies of the same data, each of which may have writes that the other lacks. A conflict is
 * derived and not stored. It exists while one copy is in state {@code FOUND} and another node has
 * the same data, until the operator chooses one.
 *
 * @param first the copy that tasks use; if it is in state {@code FOUND} too, the tasks wait
 */
public record VolumeConflict(NodeVolume first, NodeVolume found) {
  public static List<VolumeConflict> of(Snapshot snapshot, String name) {
    List<NodeVolume> copies = Volumes.named(snapshot, name);
    List<VolumeConflict> conflicts = new ArrayList<>();
    for (NodeVolume found : copies) {
      if (found.state() != State.FOUND || Volumes.isShared(snapshot, name, found.node())) {
        continue;
      }
      NodeVolume first = rivalOf(snapshot, found, copies).orElse(null);
      // A copy of a per-node volume matters only to the replicas that have written it.
      if (first != null
          && (Volumes.isSingle(snapshot, name) || !Volumes.writers(snapshot, first).isEmpty())) {
        conflicts.add(new VolumeConflict(first, found));
      }
    }
    return conflicts;
  }

  /**
   * Returns the latest copy of the same data on an existing node, or else another found copy. Only
   * a found copy with a lower ID counts, so that each pair gives one conflict.
   */
  private static Optional<NodeVolume> rivalOf(
      Snapshot snapshot, NodeVolume found, List<NodeVolume> copies) {
    Optional<NodeVolume> latest = latestLike(snapshot, found);
    if (latest.isPresent() && snapshot.nodes().contains(latest.get().node())) {
      return latest;
    }
    for (NodeVolume other : copies) {
      if (other.state() == State.FOUND
          && isSame(snapshot, other, found)
          && other.id().compareTo(found.id()) < 0) {
        boolean isDeclared = copies.stream().anyMatch(copy -> Volumes.isDeclared(snapshot, copy));
        return isDeclared ? Optional.empty() : Optional.of(other);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the conflicts of the volumes that services mount. Omits a conflict while a task that
   * should run still writes the found copy, as during a failover.
   */
  public static List<VolumeConflict> open(Snapshot snapshot) {
    return snapshot.table(StoredKinds.VOLUMES).stream()
        .filter(copy -> copy.state() == State.FOUND)
        .map(NodeVolume::name)
        .distinct()
        .sorted()
        .flatMap(name -> of(snapshot, name).stream())
        .filter(conflict -> Volumes.isMounted(snapshot, conflict.first))
        .filter(conflict -> Volumes.writing(snapshot, conflict.found).noneMatch(Task::isRunnable))
        .toList();
  }

  /** Returns the latest copy, on another node, of the data in {@code copy}. */
  public static Optional<NodeVolume> latestLike(Snapshot snapshot, NodeVolume copy) {
    return Volumes.named(snapshot, copy.name()).stream()
        .filter(other -> other.isLatest() && isSame(snapshot, other, copy))
        .findFirst();
  }

  /**
   * Whether {@code copy} is another node's copy of the data in {@code known}. The data IDs decide.
   * If {@code known} has none, an equal host name decides, as for a machine that has joined again
   * under a new node ID.
   */
  public static boolean isSame(Snapshot snapshot, NodeVolume known, NodeVolume copy) {
    if (known.node().equals(copy.node()) || copy.mark().getDataId() == 0) {
      return false;
    }
    if (known.mark().getDataId() != 0) {
      return known.mark().getDataId() == copy.mark().getDataId();
    }
    String hostname = hostname(snapshot, copy.node());
    return !hostname.isEmpty()
        && (hostname.equals(hostname(snapshot, known.node()))
            || Volumes.writers(snapshot, known).stream()
                .anyMatch(writer -> writer.hostname().equals(hostname)));
  }

  private static String hostname(Snapshot snapshot, NodeId node) {
    return snapshot.nodes().find(node).map(Node::hostname).orElse("");
  }

  public static boolean involves(Snapshot snapshot, NodeVolume copy) {
    return of(snapshot, copy.name()).stream()
        .flatMap(VolumeConflict::copies)
        .anyMatch(copy::equals);
  }

  /** Whether the node has a copy that tasks do not use, and that conflicts with another. */
  public static boolean isFoundOn(Snapshot snapshot, String name, NodeId node) {
    return Volumes.find(snapshot, name, node)
        .filter(copy -> copy.state() == State.FOUND && involves(snapshot, copy))
        .isPresent();
  }

  public String volume() {
    return first.name();
  }

  public Stream<NodeVolume> copies() {
    return Stream.of(first, found);
  }

  /** Whether no record says which copy tasks use. */
  public boolean isUndecided() {
    return !first.isLatest();
  }

  /**
   * Whether the found copy may be the real data, so that no timeout may start a task on a third
   * copy. The found copy is not the real data if it only exists because these managers started a
   * task there without the data, and then cancelled that task.
   */
  public boolean mayBeRealData(Snapshot snapshot) {
    long branch = found.mark().getBranch();
    return branch == first.mark().getBranch() || branch <= Generations.restoredAt(snapshot);
  }
}
