package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses the volumes that nodes protect from their engines' prune: the copies whose data belongs
 * to an existing service, whether or not a task uses them.
 */
public final class HeldVolumes {
  private HeldVolumes() {}

  /** Whether a change can alter {@link #byNode}. */
  public static boolean mayChange(Delta delta) {
    return delta.of(StoredKinds.VOLUMES).stream().anyMatch(HeldVolumes::changesCopy)
        || !delta.of(StoredKinds.KEPT_VOLUMES).isEmpty()
        || delta.services().stream().anyMatch(HeldVolumes::changesMounts);
  }

  private static boolean changesCopy(Changed<NodeVolume> copy) {
    return !copy.before().map(Facts::of).equals(copy.after().map(Facts::of));
  }

  /** The parts of a record that decide whether a copy is held. A writer's restart changes none. */
  private record Facts(List<String> services, NodeVolume.State state, long branch, long sent) {
    static Facts of(NodeVolume copy) {
      return new Facts(
          copy.services(), copy.state(), copy.mark().getBranch(), copy.mark().getSent());
    }
  }

  /** A template can give another name if only the service's labels change. */
  private static boolean changesMounts(Changed<Service> service) {
    List<Mount> before = mounts(service.before());
    return !before.equals(mounts(service.after()))
        || before.stream().anyMatch(mount -> mount.getSource().contains("{{"));
  }

  private static List<Mount> mounts(Optional<Service> service) {
    return service.map(one -> VolumeNames.local(one.template())).orElse(List.of());
  }

  /** Returns the volumes' names for each node that has any. */
  public static Map<NodeId, SortedSet<String>> byNode(Snapshot snapshot) {
    Set<String> kept = keptAnonymousVolumes(snapshot);
    Map<NodeId, SortedSet<String>> held = new TreeMap<>();
    for (NodeVolume copy : snapshot.table(StoredKinds.VOLUMES).values()) {
      if ((Volumes.isMounted(snapshot, copy) || kept.contains(copy.name()))
          && !wasMoved(snapshot, copy)) {
        held.computeIfAbsent(copy.node(), _ -> new TreeSet<>()).add(copy.name());
      }
    }
    return held;
  }

  /** Includes the volumes that only a rollback would mount again. */
  private static Set<String> keptAnonymousVolumes(Snapshot snapshot) {
    return snapshot.table(StoredKinds.KEPT_VOLUMES).stream()
        .flatMap(kept -> kept.names().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Whether the copy is the source of a completed move. Any other copy that was left behind may
   * have writes that the current copy lacks.
   */
  private static boolean wasMoved(Snapshot snapshot, NodeVolume copy) {
    return copy.state() == NodeVolume.State.LEFT_BEHIND
        && copy.mark().getSent() != 0
        && !UniqueWrites.mayBeIn(snapshot, copy);
  }
}
