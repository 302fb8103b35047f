package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.VolumeRestore;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the volumes that a restore of the whole swarm must empty on the newly joined nodes. Such a
 * node may have old files under a name that tasks mount and that no backup replaces. The names come
 * from the cluster state, so it does not matter which volumes a node has reported.
 */
public final class LeftoverVolumes {
  private LeftoverVolumes() {}

  /**
   * Returns one list for each new node. If a listed volume has files, the node moves them to a
   * volume with another name.
   */
  public static List<List<VolumeRestore>> of(Snapshot state, BackupOperation operation) {
    Instant started = Durations.toJava(operation.getStartedAt());
    return newNodes(state)
        .filter(LeftoverVolumes::canMoveAside)
        .map(node -> names(state, node).map(name -> moveAside(name, node, started)).toList())
        .filter(volumes -> !volumes.isEmpty())
        .toList();
  }

  private static VolumeRestore moveAside(String name, Node node, Instant at) {
    return VolumeRestore.newBuilder()
        .setName(name)
        .setNodeId(node.id().value())
        .setKeepAs(RestoreFactory.keptName(name, at))
        .build();
  }

  /** Returns a warning for each new node whose daemon cannot move its old volumes aside. */
  static Stream<String> warnings(Snapshot state) {
    return newNodes(state)
        .filter(node -> !canMoveAside(node) && names(state, node).findAny().isPresent())
        .map(node ->
            "Node %s runs no current Swarm daemon, so tasks use its existing volumes unless a backup replaces them."
                .formatted(NodeNames.distinct(state, node.id())));
  }

  /** Tells the operator where the files of the volumes in {@code kept} are. */
  public static Decision<Snapshot> moved(
      BackupSteps steps, List<VolumeRestore> volumes, List<String> kept) {
    return steps.step((draft, context, operation) -> {
      for (VolumeRestore volume : volumes) {
        if (kept.contains(volume.getName())) {
          BackupSteps.note(operation, describeMoved(draft, volume));
        }
      }
      return List.of();
    });
  }

  private static String describeMoved(Snapshot draft, VolumeRestore volume) {
    return "The data that node %s had in volume %s is not from the backup, and is now in volume %s."
        .formatted(
            NodeNames.distinct(draft, new NodeId(volume.getNodeId())),
            volume.getName(),
            volume.getKeepAs());
  }

  private static Stream<Node> newNodes(Snapshot state) {
    return state.nodes().stream()
        .filter(node -> RestoredNodes.isNew(state, node.id()))
        .filter(node -> !node.hostname().isEmpty() && !node.isDown())
        .filter(node -> node.supportsRuntime(TaskPolicy.CONTAINER))
        .sorted(Comparator.comparing(Node::id));
  }

  private static boolean canMoveAside(Node node) {
    return node.runsDaemon() && node.runsSupportedDaemon();
  }

  private static Stream<String> names(Snapshot state, Node node) {
    return Stream.concat(
            state.services().stream().flatMap(service -> mountable(service, node)),
            state.table(StoredKinds.VOLUMES).stream()
                .filter(copy -> Volumes.isMounted(state, copy))
                .map(NodeVolume::name))
        .distinct()
        .filter(name -> VolumeProtocol.nameProblem(name).isEmpty())
        .filter(name -> !Volumes.isShared(state, name, node.id()))
        .filter(name -> !getsBackup(state, name, node.id()))
        .sorted();
  }

  private static boolean getsBackup(Snapshot state, String name, NodeId node) {
    return UnfinishedInstalls.find(state, name, node).isPresent()
        || Volumes.find(state, name, node).filter(copy -> copy.mark().getDataId() != 0).isPresent();
  }

  private static Stream<String> mountable(Service service, Node node) {
    Stream<Slot> slots =
        service.mode().isGlobal()
            ? Stream.of(new Slot.OnNode(node.id()))
            : IntStream.rangeClosed(
                    1, Math.clamp(service.mode().slots(), 1, VolumeMarks.REPORTED_MAX))
                .mapToObj(Slot.Replica::new);
    return slots.flatMap(slot -> {
      TaskTemplate template = service.at(slot).template();
      return VolumeNames.local(template).stream()
          .map(mount -> VolumeNames.of(mount, template, slot, node));
    });
  }
}
