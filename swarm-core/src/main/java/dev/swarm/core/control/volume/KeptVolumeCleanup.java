package dev.swarm.core.control.volume;

import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.volume.Volumes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Decides when the kept anonymous volumes of removed services are deleted. */
public final class KeptVolumeCleanup {
  private KeptVolumeCleanup() {}

  /** Whether a removed service still has a record. */
  public static boolean isPending(Snapshot snapshot) {
    return ofRemovedServices(snapshot).findAny().isPresent();
  }

  /** Returns the copies that their nodes can delete now. A copy on a Down node waits for it. */
  public static List<NodeVolume> deletable(Snapshot snapshot) {
    return ofRemovedServices(snapshot)
        .flatMap(kept -> copies(snapshot, kept))
        .filter(copy -> snapshot.nodes().find(copy.node()).filter(Node::isReady).isPresent())
        .filter(copy -> Volumes.tasksUsing(snapshot, copy.name(), copy.node()).isEmpty())
        .filter(copy -> !isInTransfer(snapshot, copy.name()))
        .sorted(Comparator.comparing((NodeVolume copy) -> copy.id()))
        .toList();
  }

  /** Returns the removals of the records that have nothing left to delete. */
  public static List<Change> finished(Snapshot snapshot) {
    return ofRemovedServices(snapshot)
        .filter(kept -> copies(snapshot, kept).findAny().isEmpty())
        .filter(kept -> kept.names().stream().noneMatch(name -> isInTransfer(snapshot, name)))
        .map(KeptVolumes::id)
        .sorted()
        .<Change>map(id -> new Change.Remove(StoredKinds.KEPT_VOLUMES, id))
        .toList();
  }

  /** Applies {@link #finished}. */
  public static Decision<Snapshot> forgetFinished() {
    return (draft, context) -> Verdict.accept(finished(draft), after -> after);
  }

  private static Stream<KeptVolumes> ofRemovedServices(Snapshot snapshot) {
    return snapshot.holdsStill()
        ? Stream.empty()
        : snapshot.table(StoredKinds.KEPT_VOLUMES).stream()
            .filter(kept -> !snapshot.services().contains(new ServiceId(kept.id())));
  }

  /** A volume that another service mounts by its name has become a named volume. */
  private static Stream<NodeVolume> copies(Snapshot snapshot, KeptVolumes kept) {
    return kept.names().stream()
        .filter(name -> Volumes.users(snapshot, name).isEmpty())
        .flatMap(name -> Volumes.named(snapshot, name).stream())
        .filter(copy -> snapshot.nodes().contains(copy.node()));
  }

  private static boolean isInTransfer(Snapshot snapshot, String name) {
    return snapshot.table(StoredKinds.VOLUME_OPERATIONS).stream()
        .anyMatch(operation -> operation.isTransferring() && operation.volumes().contains(name));
  }
}
