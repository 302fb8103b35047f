package dev.swarm.core.orchestration.move;

import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeCopy.Action;
import dev.swarm.v1.VolumeMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides what users read about one copy of a volume, and which actions it offers them. */
record CopyStatus(Snapshot snapshot, String name, NodeId node) {

  private Optional<NodeVolume> recorded() {
    return Volumes.find(snapshot, name, node);
  }

  /** Returns the names of the nodes whose copies conflict with this one. */
  List<String> conflictsWith() {
    return VolumeConflict.of(snapshot, name).stream()
        .filter(conflict -> conflict.copies().anyMatch(copy -> copy.node().equals(node)))
        .flatMap(VolumeConflict::copies)
        .filter(copy -> !copy.node().equals(node))
        .map(copy -> NodeNames.distinct(snapshot, copy.node()))
        .toList();
  }

  /** Omits a running move, whose progress the client shows. */
  List<String> notes(Optional<VolumeMove> lastMove) {
    List<String> notes = new ArrayList<>();
    NodeVolume copy = recorded().orElse(NodeVolume.of(name, node));
    if (!copy.dataLeftOn().isNone()) {
      notes.add("started without the data on " + snapshot.nodeName(copy.dataLeftOn()));
    } else if (copy.isUnresolved()) {
      notes.add("started on older data");
    }
    conflictsWith().forEach(other -> notes.add("conflicts with the copy on " + other));
    if (hasUniqueWrites()) {
      notes.add("may have writes that no other copy has");
    }
    if (copy.state() == State.CURRENT) {
      copy.services().stream()
          .filter(service -> snapshot.serviceNamed(service).isEmpty())
          .forEach(service -> notes.add("service %s was removed".formatted(service)));
    }
    lastMove.flatMap(move -> outcome(move, copy)).ifPresent(notes::add);
    return notes;
  }

  private boolean hasUniqueWrites() {
    return recorded().filter(copy -> UniqueWrites.mayBeIn(snapshot, copy)).isPresent();
  }

  /**
   * Describes the copy's last move, if that still explains its state. The record of a move stays
   * even after the data has come back or was written again.
   */
  private Optional<String> outcome(VolumeMove move, NodeVolume copy) {
    boolean leftBehind = copy.state() == State.LEFT_BEHIND;
    if (move.getState() == VolumeMove.State.DONE && leftBehind && !hasUniqueWrites()) {
      return Optional.of("moved to " + move.getDestinationNodeName());
    }
    if (move.getState() != VolumeMove.State.FAILED || leftBehind) {
      return Optional.empty();
    }
    // The failure may advise deleting another copy, which may now be the only one within reach.
    if (snapshot.nodes().find(node).filter(source -> !source.isDown()).isEmpty()) {
      return Optional.empty();
    }
    // A drain that finds no destination records a failed move.
    String to =
        move.getDestinationNodeName().isEmpty() ? "another node" : move.getDestinationNodeName();
    return Optional.of("the move to %s failed: %s".formatted(to, move.getMessage()));
  }

  /**
   * Returns the actions that make sense and need no force.
   *
   * @param mounted whether a task or another container has the copy mounted
   */
  List<Action> actions(boolean mounted) {
    Optional<VolumeOperation> transfer = VolumeOperations.transferring(snapshot, name, node);
    if (transfer.isPresent()) {
      boolean movesAway = !transfer.get().isExport() && transfer.get().source().equals(node);
      return movesAway ? List.of(Action.CANCEL_MOVE) : List.of();
    }
    List<Action> actions = new ArrayList<>();
    if (snapshot.nodes().size() > 1
        && MoveObstacles.ofNode(snapshot, node).isEmpty()
        && MoveObstacles.ofVolume(snapshot, name, node).isEmpty()) {
      actions.add(Action.MOVE);
    }
    if (recorded().filter(copy -> CopyChoices.concern(snapshot, copy)).isPresent()) {
      actions.add(Action.RESOLVE);
    }
    if (!mounted
        && snapshot.nodes().find(node).filter(Node::isReady).isPresent()
        && new VolumeControl(name, node).refusalOfRemoval(snapshot, false).isEmpty()) {
      actions.add(Action.REMOVE);
    }
    return actions;
  }
}
