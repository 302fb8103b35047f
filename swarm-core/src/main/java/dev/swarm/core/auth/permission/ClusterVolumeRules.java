package dev.swarm.core.auth.permission;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which cluster volumes a deployer's deploy may declare. */
record ClusterVolumeRules(Scope scope) {
  private static final String KIND = "volume";

  /**
   * A disk's name selects any disk in the storage system. A deploy also shows whether its settings
   * equal those of the existing volume.
   */
  void requireDeclarable(VolumeSpec spec) throws RejectedException {
    String name = spec.getAnnotations().getName();
    if (!Disks.name(spec).equals(name)) {
      throw scope.denial("give cluster volume %s a disk with another name".formatted(name));
    }
    Optional<ClusterVolume> existing = ClusterVolumes.named(scope.state(), name);
    if (existing.isPresent()) {
      scope.requireOwn(KIND, existing.get().spec().getAnnotations());
    }
  }

  void requireCreatable(ClusterVolume volume) throws RejectedException {
    VolumeSpec spec = volume.spec();
    if (ClusterVolumes.named(scope.state(), volume.name()).isPresent()) {
      throw scope.denial("change cluster volume " + volume.name());
    }
    scope.requireOwn(KIND, Optional.empty(), spec.getAnnotations());
    // Another stack's service would take the volume for its own data.
    VolumeRules names = new VolumeRules(scope);
    Optional<String> problem =
        Stream.of(volume.name(), ClusterVolumes.GROUP + spec.getGroup())
            .filter(source -> !source.equals(ClusterVolumes.GROUP))
            .flatMap(
                source -> names.clusterProblem(source).map(why -> source + ": " + why).stream())
            .findFirst();
    if (problem.isPresent()) {
      throw scope.denial("create cluster volume %s as %s".formatted(volume.name(), problem.get()));
    }
    scope.requireGranted(
        "set",
        SpecRules.all(SpecRules.of(spec), new ServiceRules(scope).secretsOf(spec)),
        "cluster volume " + volume.name());
  }
}
