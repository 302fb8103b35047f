package dev.swarm.core.operation.backup;

import static dev.swarm.core.operation.backup.RestoreRequests.cannotRestore;

import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.VolumeRestore;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides on which node each volume of one restore is installed. */
final class RestoreDestinations {
  private final Snapshot state;
  private final Instant now;

  /** The node that takes each group of a lost node, by the ID of the group's first copy. */
  private final Map<String, NodeId> refuges = new HashMap<>();

  RestoreDestinations(Snapshot state, Instant now) {
    this.state = state;
    this.now = now;
  }

  Node choose(RestoreChoice choice, RestoreVolumeRequest request) throws RejectedException {
    Optional<NodeId> chosen =
        request.getNode().isEmpty()
            ? defaultDestination(choice)
            : Optional.of(NodeQueries.resolve(state, request.getNode()));
    if (chosen.isEmpty()) {
      throw cannotRestore(
          choice.name(), "no node is available that is active and runs a current Swarm daemon");
    }
    Optional<String> obstacle = MoveObstacles.ofNode(state, chosen.get());
    if (obstacle.isPresent()) {
      throw cannotRestore(choice.name(), obstacle.get());
    }
    return state.nodes().find(chosen.get()).orElseThrow();
  }

  private Optional<NodeId> defaultDestination(RestoreChoice choice) {
    if (staysHome(choice)) {
      return Optional.of(choice.home());
    }
    // Without a record of the copies, only their former node shows that they belong together.
    String group =
        choice.source().isEmpty() || !choice.group().paths().isEmpty()
            ? ""
            : choice.group().volumes().getFirst();
    return Optional.ofNullable(
        refuges.computeIfAbsent(
            NodeVolume.id(group, choice.home()), key -> refuge(choice).orElse(null)));
  }

  private boolean staysHome(RestoreChoice choice) {
    Node home = state.nodes().get(choice.home());
    if (home == null || home.isDown()) {
      return false;
    }
    return choice.isRecorded() || (home.isActive() && VolumeGroup.canRestore(home));
  }

  private Optional<NodeId> refuge(RestoreChoice choice) {
    return choice.group().paths().stream().noneMatch(PathCopy::isSaved)
        ? new VolumeGroup(state, choice.group().volumes(), choice.home()).refuge(now)
        : PathRestores.refuge(state, choice.group().paths());
  }

  /** Returns why the node cannot take the data of {@code home}. */
  Optional<String> obstacle(VolumeRestore restore, Node node, NodeId home) {
    String name = restore.getName();
    if (Volumes.isShared(state, name, node.id())) {
      return Optional.of("volume %s is shared on node %s".formatted(name, node.name()));
    }
    if (!restore.getSourceNodeId().equals(node.id().value())
        && UnfinishedInstalls.find(state, name, node.id()).isEmpty()
        && Volumes.find(state, name, node.id())
            .filter(copy -> copy.isLatest() && !copy.services().isEmpty())
            .isPresent()) {
      return Optional.of(
          "node %s has its own current copy of volume %s; choose another node, or use --as"
              .formatted(node.name(), name));
    }
    if (!home.equals(node.id()) && VolumeConflict.isFoundOn(state, name, node.id())) {
      return Optional.of(
          "node %1$s has a conflicting copy of volume %2$s, which may have the newest writes; choose a copy with 'swarm volume resolve --keep NODE %2$s', or restore on another node"
              .formatted(node.name(), name));
    }
    if (!home.equals(node.id())
        && Volumes.writers(state, NodeVolume.of(name, home)).stream()
            .anyMatch(writer -> !writer.source().equals(name))) {
      return Optional.of("the name of volume %s depends on its node; use --as".formatted(name));
    }
    Optional<String> ofNode =
        switch (TaskData.named(name)) {
          case TaskData.HostPath(String path) ->
              PathRestores.obstacle(state, path, home, node.id());
          case TaskData.Volume _ -> RestoreFreeze.drained(state, restore);
        };
    return ofNode.isPresent()
        ? ofNode
        : VolumeControl.pausedOrBusy(state, List.of(name), home, node.id());
  }
}
