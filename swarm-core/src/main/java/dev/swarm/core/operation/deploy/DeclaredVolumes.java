package dev.swarm.core.operation.deploy;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Decides which disk a stack's cluster volume gets. A deploy keeps an existing volume. */
final class DeclaredVolumes {
  /** The settings that cannot change, by their Compose keys. */
  private static final List<Map.Entry<String, Function<VolumeSpec, Object>>> FIXED =
      List.of(
          Map.entry("driver", spec -> PluginName.normalize(spec.getDriver().getName())),
          Map.entry("driver_opts", spec -> spec.getDriver().getOptionsMap()),
          Map.entry("group", VolumeSpec::getGroup),
          Map.entry("access_mode", VolumeSpec::getAccessMode),
          Map.entry("accessibility_requirements", VolumeSpec::getAccessibilityRequirements),
          Map.entry("capacity_range", VolumeSpec::getCapacityRange),
          Map.entry("secrets", spec -> Set.copyOf(spec.getSecretsList())));

  private DeclaredVolumes() {}

  /** Gives a new volume a disk that no other swarm has, unless the stack names the disk. */
  static VolumeSpec withDisk(Snapshot state, VolumeSpec declared) {
    if (!declared.getDiskName().isEmpty() || !state.has(ClusterFeature.DATA_SAFETY)) {
      return declared;
    }
    String swarm = state.cluster().orElseThrow().id();
    return declared.toBuilder()
        .setDiskName(Disks.uniqueName(swarm, declared.getAnnotations().getName()))
        .build();
  }

  static String newDiskWarning(VolumeSpec spec) {
    return "cluster volume %s gets the disk %s, which is new and empty unless this swarm has had it before. To take over an existing disk instead, declare the volume with that disk's name (in a Compose file, name: DISK)."
        .formatted(spec.getAnnotations().getName(), spec.getDiskName());
  }

  /** Quotes no value, because a driver's options can hold passwords. */
  static Optional<Rejection> conflict(ClusterVolume existing, VolumeSpec declared) {
    if (existing.state().getPendingDelete()) {
      return Optional.of(
          Refuse.precondition("it is still being removed; deploy again when it is gone"));
    }
    String disk = Disks.name(existing.spec());
    if (!declared.getDiskName().isEmpty() && !declared.getDiskName().equals(disk)) {
      return Optional.of(
          Refuse.precondition(
              "it exists with the disk %s, but its declaration names the disk %s; to keep its data, declare it without that name or as external, and to change the disk, remove the volume first"
                  .formatted(disk, declared.getDiskName())));
    }
    List<String> differing =
        FIXED.stream()
            .filter(setting ->
                !setting
                    .getValue()
                    .apply(declared)
                    .equals(setting.getValue().apply(existing.spec())))
            .map(Map.Entry::getKey)
            .toList();
    return differing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Refuse.precondition(
                "it exists with other settings, which cannot change (%s); %s"
                    .formatted(
                        String.join(", ", differing),
                        existing.state().hasInfo()
                            ? "declare the volume as it is, or under a new name"
                            : "the driver has not created it, so remove it and deploy again")));
  }
}
