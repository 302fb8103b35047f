package dev.swarm.core.control.volume;

import dev.swarm.core.control.volume.DataGate.Loss;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.stream.Stream;

/** Finds the data that a service leaves behind when it changes to or from a cluster volume. */
final class ClusterVolumeLosses {
  private ClusterVolumeLosses() {}

  static List<Loss> of(Snapshot before, Service service) {
    List<Mount> had =
        before.services().find(service.id()).map(ClusterVolumeLosses::mounts).orElse(List.of());
    List<Mount> has = mounts(service);
    return Stream.concat(
            had.stream()
                .filter(mount -> !mount.getReadonly() && lacks(has, mount))
                .map(Mount::getSource)
                .filter(source -> mayHaveData(before, source))
                .map(source -> dropped(service, source)),
            has.stream()
                .filter(mount -> lacks(had, mount))
                .map(Mount::getSource)
                .filter(source -> !mayHaveData(before, source))
                .flatMap(source -> namesake(before, service, source)))
        .toList();
  }

  private static List<Mount> mounts(Service service) {
    return service.spec().getTask().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.CLUSTER)
        .toList();
  }

  private static boolean lacks(List<Mount> mounts, Mount mount) {
    return mounts.stream().noneMatch(other -> other.getSource().equals(mount.getSource()));
  }

  private static boolean mayHaveData(Snapshot state, String source) {
    return source.startsWith(ClusterVolumes.GROUP)
        || source.contains("{{")
        || ClusterVolumes.named(state, source).filter(it -> it.state().hasInfo()).isPresent();
  }

  private static Loss dropped(Service service, String source) {
    return new Loss(
        source,
        true,
        "service %s no longer mounts cluster volume %s, which keeps its data."
            .formatted(service.name(), source));
  }

  /**
   * Reports that a new cluster volume has the name of a local volume with data, and starts empty.
   * This applies even if the service that wrote the local volume has been removed.
   */
  private static Stream<Loss> namesake(Snapshot before, Service service, String name) {
    return Volumes.withData(before, name).stream()
        .limit(1)
        .map(copy ->
            new Loss(
                name,
                true,
                "the new cluster volume %s of service %s starts empty, without the data of the local volume with that name on node %s."
                    .formatted(name, service.name(), before.nodeName(copy.node()))));
  }
}
