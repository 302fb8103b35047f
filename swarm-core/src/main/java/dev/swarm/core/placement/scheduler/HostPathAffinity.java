package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.HostPathLimits;
import dev.swarm.core.data.volume.HostPathLimits.Limit;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Choice;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNodes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Keeps a task with its host paths, without a time limit. */
record HostPathAffinity(Snapshot snapshot, Service service, HostPathLimits limits) {
  boolean allows(Node node) {
    return limits.allows(node.id()) && limits.obstacle(snapshot).isEmpty();
  }

  /**
   * Combines the task's paths with its volumes.
   *
   * @param volumes the volumes that bind the task
   * @param place tries a node, and passes a problem to its second argument
   */
  Choice decide(
      Choice byVolumes,
      List<VolumeRule.Home> volumes,
      BiFunction<Node, Function<String, Choice>, Choice> place) {
    Optional<String> obstacle = limits.obstacle(snapshot);
    if (obstacle.isPresent()) {
      return waitFor(obstacle.get());
    }
    Limit home = limits.home().orElse(null);
    if (home == null) {
      return byVolumes;
    }
    Node node = snapshot.nodes().find(home.nodes().getFirst()).orElseThrow();
    String where = home.describe(snapshot);
    String orLeave =
        home.ofProject() ? "" : ", or " + VolumeRemedy.leaveData(snapshot, service, node);
    Optional<VolumeRule.Home> apart =
        volumes.stream().filter(volume -> !volume.node().equals(node.id())).findFirst();
    if (apart.isPresent() && !(byVolumes instanceof Choice.TimedOut)) {
      String volume = apart.get().volume();
      return waitFor(
          "%s, and node %s, which has volume %s"
                  .formatted(where, snapshot.nodeName(apart.get().node()), volume)
              + VolumeRemedy.MOVE_TO_PATH.suffix(volume, NodeNames.argument(snapshot, node.id()))
              + orLeave);
    }
    if (byVolumes instanceof Choice.Return(Room room) && room.node().id().equals(node.id())) {
      return byVolumes;
    }
    if (node.isDrained()) {
      return waitFor(
          where
              + ", to become active"
              + VolumeRemedy.ACTIVATE_NODE.suffix(NodeNames.argument(snapshot, node.id()))
              + orLeave);
    }
    // The remedies for a volume's node would not release the task from its path.
    Choice byPath =
        place.apply(
            node,
            problem -> waitFor(where + " but " + problem + home.remedy(snapshot, service, node)));
    return byPath instanceof Choice.Return && byVolumes instanceof Choice.Wait ? byVolumes : byPath;
  }

  private static Choice waitFor(String node) {
    return new Choice.Wait(VolumeNodes.WAITING + node, Instant.MAX);
  }
}
