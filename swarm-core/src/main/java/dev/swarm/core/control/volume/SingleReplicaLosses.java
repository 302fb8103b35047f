package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.VolumeUsers;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the host paths and shared volumes that a single replica writes before a request, and no
 * longer after it. {@link HostPathLosses} has the paths of projects.
 */
record SingleReplicaLosses(Snapshot before, Snapshot after) {
  List<DataGate.Loss> of(Service service) {
    Service old = before.services().get(service.id());
    if (old == null
        || !before.has(ClusterFeature.DATA_SAFETY)
        || !SoleWriters.isSingleReplica(old)) {
      return List.of();
    }
    List<DataGate.Loss> losses = new ArrayList<>(ofSharedVolumes(old, service));
    new PathHomes(before, old).find().ifPresent(home -> losses.addAll(ofPaths(old, service, home)));
    return losses;
  }

  private List<DataGate.Loss> ofSharedVolumes(Service old, Service service) {
    List<Mount> kept = service.spec().getTask().getContainer().getMountsList();
    return old.spec().getTask().getContainer().getMountsList().stream()
        .filter(
            mount -> mount.getType() == Mount.Type.VOLUME && Storage.of(mount) == Storage.SHARED)
        .map(Mount::getSource)
        .filter(name -> kept.stream().noneMatch(mount -> mount.getSource().equals(name)))
        .map(name ->
            new DataGate.Loss(
                name,
                true,
                "service %s no longer mounts volume %s, which keeps its data."
                    .formatted(service.name(), name)))
        .toList();
  }

  private List<DataGate.Loss> ofPaths(Service old, Service service, PathHome home) {
    String node = before.nodeName(home.node());
    List<DataGate.Loss> losses = new ArrayList<>();
    for (String path : HostData.writtenPaths(old.spec().getTask())) {
      if (!PathHomes.hasPath(home, path) || !before.nodes().contains(home.node())) {
        continue;
      }
      if (HostPathMount.binds(service.spec().getTask()).noneMatch(kept -> kept.overlaps(path))) {
        losses.add(
            new DataGate.Loss(
                path,
                true,
                "service %s no longer mounts host path %s, which keeps its data on node %s."
                    .formatted(service.name(), path, node)));
      } else if (home.state().getLocalPathsList().contains(path)
          && new PathHomes(before, old).keepsOn(home.node())) {
        describe(service, home.node())
            .map(outcome ->
                "node %s has host path %s, and the task of service %s %s."
                    .formatted(node, path, service.name(), outcome))
            .ifPresent(text -> losses.add(new DataGate.Loss(path, false, text)));
      }
    }
    return losses;
  }

  /** Says what the service does without the node; empty if it stays there. */
  private Optional<String> describe(Service service, NodeId node) {
    PathHomes rule = new PathHomes(after, service);
    if (rule.keepsOn(node)) {
      return after.nodes().contains(node)
          ? Optional.empty()
          : Optional.of("waits until you put its files on another node, or give them up");
    }
    // A service that is scaled up, or has a delay of its own, prefers the node for as long as it
    // can.
    boolean usable =
        after
            .nodes()
            .find(node)
            .filter(one -> !one.isDown() && !one.isDrained() && VolumeUsers.admits(service, one))
            .isPresent();
    boolean copied = rule.limits(service.spec().getTask()).home().isPresent();
    return usable || copied ? Optional.empty() : Optional.of("starts without that data");
  }
}
