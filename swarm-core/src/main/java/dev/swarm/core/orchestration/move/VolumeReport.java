package dev.swarm.core.orchestration.move;

import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeMove.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes volumes and their moves for clients. The descriptions lack the number of bytes that a
 * move has copied, which only the leader's memory has.
 */
public final class VolumeReport {
  private static final int DRIVER_BYTES_MAX = 256;

  private VolumeReport() {}

  /**
   * Lists the copies that the cluster state records, and the volumes that the nodes report. The
   * reports are untrusted input, so invalid names are dropped and driver names are truncated.
   *
   * @param name selects a volume, unless it is empty
   * @param node selects a node, unless it is {@link NodeId#NONE}
   */
  public static List<VolumeCopy> copies(
      Snapshot snapshot, String name, NodeId node, Map<NodeId, List<VolumeCopy>> reports) {
    Map<String, VolumeCopy> copies = new HashMap<>();
    for (NodeVolume copy : name.isEmpty() ? Volumes.all(snapshot) : Volumes.named(snapshot, name)) {
      if (node.isNone() || copy.node().equals(node)) {
        copies.put(copy.id(), describe(snapshot, copy.name(), copy.node(), false).build());
      }
    }
    reports.forEach((reporter, reported) -> {
      for (VolumeCopy fact : reported) {
        if (VolumeProtocol.nameProblem(fact.getName()).isEmpty()
            && (name.isEmpty() || name.equals(fact.getName()))) {
          VolumeCopy.Builder copy = describe(snapshot, fact.getName(), reporter, fact.getInUse());
          copy.setDriver(Excerpt.of(fact.getDriver(), DRIVER_BYTES_MAX));
          if (fact.hasSizeBytes()) {
            copy.setSizeBytes(fact.getSizeBytes());
          }
          copies.put(NodeVolume.id(fact.getName(), reporter), copy.build());
        }
      }
    });
    List<VolumeCopy> sorted = new ArrayList<>(copies.values());
    sorted.sort(
        Comparator.comparing(VolumeCopy::getName)
            .thenComparing(VolumeCopy::getNodeName)
            .thenComparing(VolumeCopy::getNodeId));
    return sorted;
  }

  private static VolumeCopy.Builder describe(
      Snapshot snapshot, String name, NodeId node, boolean reportedInUse) {
    VolumeCopy.Builder copy =
        VolumeCopy.newBuilder()
            .setName(name)
            .setNodeId(node.value())
            .setNodeName(snapshot.nodeName(node))
            .setInUse(reportedInUse || !Volumes.tasksUsing(snapshot, name, node).isEmpty());
    Volumes.find(snapshot, name, node)
        .ifPresent(recorded -> {
          List<String> users =
              VolumeGroup.joining(snapshot, name, node).map(user -> user.service().name()).toList();
          copy.setUniqueWrites(UniqueWrites.mayBeIn(snapshot, recorded));
          if (recorded.state() != NodeVolume.State.FOUND) {
            copy.setState(VolumeCopy.State.valueOf(recorded.state().name()));
          } else if (!users.isEmpty()) {
            copy.setState(VolumeCopy.State.CURRENT);
          } else if (VolumeConflict.involves(snapshot, recorded)) {
            copy.setState(VolumeCopy.State.CONFLICTING);
          }
          copy.addAllServices(
              Stream.concat(recorded.services().stream(), users.stream()).distinct().toList());
          if (!recorded.dataLeftOn().isNone()) {
            copy.setDataLeftOn(snapshot.nodeName(recorded.dataLeftOn()));
          }
        });
    if (Volumes.isShared(snapshot, name, node)) {
      copy.setState(VolumeCopy.State.SHARED);
    } else {
      Volumes.kind(snapshot, name).map(VolumeKind::text).ifPresent(copy::setKind);
    }
    CopyStatus status = new CopyStatus(snapshot, name, node);
    Optional<VolumeMove> move = lastMove(snapshot, name, node);
    move.ifPresent(copy::setMove);
    status.conflictsWith().stream().findFirst().ifPresent(copy::setConflictsWith);
    copy.addAllNotes(status.notes(move)).addAllActions(status.actions(copy.getInUse()));
    return copy;
  }

  /**
   * Describes the node-local volumes that the services' first replicas mount, for a deploy's plan.
   */
  public static List<StackPlan.Volume> planned(Snapshot snapshot, Set<String> services) {
    return services.stream()
        .flatMap(name -> snapshot.serviceNamed(name).stream())
        .flatMap(service ->
            VolumeNames.local(service.template()).stream()
                .map(mount -> VolumeNames.of(mount, service.template(), new Slot.Replica(1), null)))
        .distinct()
        .sorted()
        .filter(name ->
            snapshot.nodes().stream()
                .noneMatch(node -> Volumes.isShared(snapshot, name, node.id())))
        .flatMap(name ->
            Volumes.kind(snapshot, name).stream()
                .map(kind ->
                    StackPlan.Volume.newBuilder()
                        .setName(name)
                        .setKind(kind.text())
                        .addAllNodes(
                            Volumes.withData(snapshot, name).stream()
                                .map(copy -> snapshot.nodeName(copy.node()))
                                .sorted()
                                .toList())
                        .build()))
        .toList();
  }

  /** Returns the volume's running move, or else its last one, from {@code source} or any node. */
  public static Optional<VolumeMove> lastMove(Snapshot snapshot, String name, NodeId source) {
    return VolumeOperations.all(snapshot)
        .filter(one -> !one.isExport() && one.volumes().contains(name))
        .filter(one -> source.isNone() || one.source().equals(source))
        .reduce((older, newer) -> newer.hasEnded() && !older.hasEnded() ? older : newer)
        .map(one -> move(snapshot, one, name));
  }

  /** Describes the move of one of an operation's volumes. */
  public static VolumeMove move(Snapshot snapshot, VolumeOperation move, String name) {
    State state =
        switch (move.phase()) {
          case FROZEN ->
              VolumeOperations.isQuiet(snapshot, move) ? State.FINISHING : State.STOPPING;
          case COPYING, STARTING, DONE, FAILED, CANCELLED -> State.valueOf(move.phase().name());
        };
    String message =
        switch (state) {
          case COPYING -> "copying " + String.join(", ", move.volumes());
          case STOPPING -> "waiting for the tasks to stop";
          case FINISHING -> "sending the changes and verifying the copy";
          case STARTING -> VolumeMoveController.startingTask(snapshot, move).orElse("");
          case DONE, FAILED, CANCELLED, UNRECOGNIZED -> move.message();
        };
    return VolumeMove.newBuilder()
        .setId(move.id())
        .setName(name)
        .setSourceNodeId(move.source().value())
        .setSourceNodeName(NodeNames.argument(snapshot, move.source()))
        .setDestinationNodeId(move.destination().value())
        .setDestinationNodeName(
            move.destination().isNone() ? "" : snapshot.nodeName(move.destination()))
        .setState(state)
        .setEnded(move.hasEnded())
        .setMessage(message)
        .setStartedAt(Durations.toWire(move.meta().createdAt()))
        .build();
  }
}
