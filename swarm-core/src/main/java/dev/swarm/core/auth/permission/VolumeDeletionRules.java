package dev.swarm.core.auth.permission;

import dev.swarm.core.data.volume.VolumeClaims;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import java.util.Optional;

/** Decides which volumes a deployer may delete: its own, in the stacks that a grant names. */
record VolumeDeletionRules(Scope scope) {
  void requireLocal(String name) throws RejectedException {
    new VolumeRules(scope).requireOwn("delete", name);
    VolumeClaims claims = new VolumeClaims(scope.state());
    String stack = claims.stackOf(name);
    requireGrant(name, stack);
    Optional<String> other = claims.otherOwner(stack, name);
    if (other.isPresent()) {
      throw scope.denial("delete volume %s: %s".formatted(name, other.get()));
    }
  }

  void requireCluster(ClusterVolume volume) throws RejectedException {
    Annotations annotations = volume.spec().getAnnotations();
    scope.requireOwn("volume", annotations);
    if (StackLabel.of(annotations).isEmpty()) {
      throw scope.denial("delete cluster volume %s: no deploy created it".formatted(volume.name()));
    }
    requireGrant(volume.name(), StackLabel.of(annotations));
  }

  private void requireGrant(String volume, String stack) throws RejectedException {
    Optional<String> obstacle = scope.user().obstacleToDeletingVolumes(stack);
    if (obstacle.isPresent()) {
      throw scope.denial("delete volume %s: %s".formatted(volume, obstacle.get()));
    }
  }
}
