package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.spec.TaskFiles;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Optional;

/** Keeps a service's rollback from undoing the rotation of a secret. */
final class RotatedSecrets {
  private RotatedSecrets() {}

  static Optional<Rejection> keepCurrent(SpecChange change) {
    if (!change.origin().isRollback() || TaskFiles.secrets(change.spec().getTask()).isEmpty()) {
      return Checks.OK;
    }
    ServiceSpec.Builder spec = change.spec().toBuilder();
    for (SecretReference.Builder reference : TaskFiles.editSecrets(spec.getTaskBuilder())) {
      replacement(change.state(), reference.getSecretId())
          .ifPresent(current -> replace(change, reference, current));
    }
    change.amend(spec.build());
    return Checks.OK;
  }

  private static void replace(
      SpecChange change, SecretReference.Builder reference, Secret current) {
    if (abortsUpdate(change)) {
      change.warn(
          "the service keeps the value of secret %s from before the rotation, because its update did not complete: rotate the secret again"
              .formatted(current.name()));
    } else {
      reference.setSecretId(current.id()).setSecretName(current.name());
      change.warn(
          "secret %s keeps its current value, because the previous value was rotated"
              .formatted(current.name()));
    }
  }

  /** The new value may be why the update failed, so it must not reach the remaining tasks. */
  private static boolean abortsUpdate(SpecChange change) {
    Service old = change.old().orElseThrow();
    return change.origin() == SpecChange.Origin.AUTOMATIC_ROLLBACK
        || old.stable().isPresent()
        || old.updateStatus()
            .filter(status -> status.getState() == UpdateStatus.UpdateState.PAUSED)
            .isPresent();
  }

  private static Optional<Secret> replacement(Snapshot state, String id) {
    return state
        .secrets()
        .find(id)
        .filter(version -> version.dataVersion().getRevoked())
        .flatMap(revoked -> Lookups.named(state.secrets(), revoked.originalName()));
  }
}
