package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Keeps a service's rollback from undoing the rotation of a secret. */
final class RotatedSecrets {
  private RotatedSecrets() {}

  static Optional<Rejection> keepCurrent(SpecChange change) {
    if (!change.origin().isRollback() || TaskFiles.secrets(change.spec().getTask()).isEmpty()) {
      return Checks.OK;
    }
    TaskSpec stored = change.storedSpec().getTask();
    ServiceSpec.Builder spec = change.spec().toBuilder();
    SortedSet<String> kept = new TreeSet<>();
    for (SecretReference.Builder reference : TaskFiles.editSecrets(spec.getTaskBuilder())) {
      // The user may have returned to the old version by its name.
      if (!mounts(stored, reference.getSecretId())) {
        replacement(change.state(), reference.getSecretId())
            .ifPresent(current -> {
              reference.setSecretId(current.id()).setSecretName(current.name());
              kept.add(current.name());
            });
      }
    }
    // Such a rollback would undo nothing, and give the failing value to the remaining tasks.
    if (!kept.isEmpty() && spec.getTask().equals(stored) && abortsUpdate(change)) {
      return Optional.of(
          Refuse.precondition(
              "the previous spec differs only in the value of secret %1$s that a rotation has replaced: supply a value that works with 'swarm secret rotate %1$s'"
                  .formatted(kept.getFirst())));
    }
    kept.forEach(name ->
        change.warn(
            "secret %s keeps its current value, because the previous value was rotated"
                .formatted(name)));
    change.amend(spec.build());
    return Checks.OK;
  }

  private static boolean mounts(TaskSpec task, String secretId) {
    return TaskFiles.secrets(task).stream().anyMatch(each -> each.getSecretId().equals(secretId));
  }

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
