package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Checks a spec's cluster mounts, and the plain mounts that were meant to be cluster mounts. */
final class ClusterVolumeAdmission {
  private static final String REMEDY =
      "give the mount the type cluster or, in a Compose file, add x-cluster-spec to the volume";

  private ClusterVolumeAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    if (!change.origin().isRequested()) {
      return Checks.OK;
    }
    List<Mount> earlier = change.old().map(old -> mounts(old.spec())).orElse(List.of());
    return Checks.each(
        mounts(change.spec()).stream()
            .filter(mount -> mount.getType() == Mount.Type.VOLUME && !earlier.contains(mount))
            .toList(),
        mount -> checkPlainMount(change, mount, earlier));
  }

  private static List<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList();
  }

  /**
   * Refuses a plain volume mount that was probably meant for a cluster volume. If the service has
   * already mounted a volume of this name, {@code DataGate} decides instead.
   */
  private static Optional<Rejection> checkPlainMount(
      SpecChange change, Mount mount, List<Mount> earlier) {
    Snapshot state = change.state();
    String name = mount.getSource();
    String driver = mount.getVolumeOptions().getDriverConfig().getName();
    if (!driver.isEmpty() && isOnlyForClusterVolumes(state, PluginName.normalize(driver))) {
      return Optional.of(
          Refuse.invalid(
              "volume %s has the driver %s, which is a CSI plugin: %s"
                  .formatted(name, driver, REMEDY)));
    }
    if (ClusterVolumes.named(state, name).isEmpty()
        || earlier.stream().anyMatch(old -> old.getSource().equals(name))) {
      return Checks.OK;
    }
    if (ClusterVolumes.dataNamed(state, name) instanceof TaskData.ClusterVolume) {
      return Optional.of(
          Refuse.invalid(
              "%s is a cluster volume, but this mount would create an empty local volume with that name: %s"
                  .formatted(name, REMEDY)));
    }
    change.warn(
        "this mount uses the local volume %s. To use the cluster volume with that name, %s"
            .formatted(name, REMEDY));
    return Checks.OK;
  }

  private static boolean isOnlyForClusterVolumes(Snapshot state, String plugin) {
    return state.nodes().stream()
            .flatMap(node -> node.description().getCsiInfoList().stream())
            .anyMatch(info -> info.getPluginName().equals(plugin))
        && state.nodes().stream().noneMatch(node -> hasVolumePlugin(node, plugin));
  }

  private static boolean hasVolumePlugin(Node node, String plugin) {
    return node.description().getEngine().getPluginsList().stream()
        .anyMatch(one ->
            one.getType().equals("Volume") && PluginName.normalize(one.getName()).equals(plugin));
  }
}
