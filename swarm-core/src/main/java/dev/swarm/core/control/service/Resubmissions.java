package dev.swarm.core.control.service;

import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.log.v1.Resubmission;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.Optional;

/**
 * Gives an unchanged update the effects that Docker's clients expect, without losing the rollback
 * target of the other clients.
 *
 * <p>In Docker, every update makes the replaced spec the previous one, and clears the update
 * status. Image updaters compare the two specs, and roll back if their wait times out. The docker
 * CLI ends its wait as soon as it sees a completed update. So the status may be cleared only
 * together with hiding the previous spec: the timeout would otherwise bring back an older image.
 */
final class Resubmissions {
  /** The kind of request that proposes a spec. */
  enum Sender {
    /** Not one of Docker's clients. */
    OTHER,
    DOCKER_UPDATE,
    /** A rollback to the previous spec that Docker's clients see, which is the current one. */
    DOCKER_ROLLBACK
  }

  private Resubmissions() {}

  static Optional<Resubmission> of(Snapshot state, Service service) {
    return state
        .table(StoredKinds.ROLLOUTS)
        .find(service.id().value())
        .flatMap(RolloutHistory::resubmission);
  }

  /** Returns the service as Docker's clients see it. */
  static docker.swarmkit.v1.Service view(Snapshot state, Service service) {
    docker.swarmkit.v1.Service wire = ToWire.service(service);
    Resubmission resubmission = of(state, service).orElse(null);
    if (resubmission == null) {
      return wire;
    }
    docker.swarmkit.v1.Service.Builder view = wire.toBuilder().setPreviousSpec(wire.getSpec());
    if (resubmission.hasRolledBackAt() && !wire.hasUpdateStatus()) {
      view.getUpdateStatusBuilder()
          .setState(UpdateState.ROLLBACK_COMPLETED)
          .setMessage("rollback completed")
          .setStartedAt(resubmission.getRolledBackAt())
          .setCompletedAt(resubmission.getRolledBackAt());
    }
    return view.build();
  }

  /** Returns the resubmission to store when {@code change} turns {@code old} into {@code made}. */
  static Optional<Resubmission> after(SpecChange change, Service old, Service made) {
    if (!change.origin().isRequested()) {
      return Optional.empty();
    }
    boolean sameSpec = made.spec().equals(old.spec());
    Optional<Resubmission> kept = of(change.state(), old).filter(_ -> sameSpec);
    return switch (change.sender()) {
      case OTHER -> kept;
      case DOCKER_UPDATE ->
          // Clients rely on a previous spec after any update.
          made.previous().isEmpty() || (sameSpec && !isUnfinished(change, old))
              ? Optional.of(Resubmission.getDefaultInstance())
              : kept;
      case DOCKER_ROLLBACK ->
          Optional.of(
              Resubmission.newBuilder()
                  .setRolledBackAt(Durations.toWire(change.context().now()))
                  .build());
    };
  }

  /** Whether an update is paused, running or has canaries. Every client can then roll it back. */
  static boolean isUnfinished(SpecChange change, Service old) {
    if (old.mode().isJob()) {
      return false; // a job has runs instead of updates, and keeps a rollback's first status
    }
    return old.stable().isPresent()
        || switch (old.updateStatus().map(UpdateStatus::getState).orElse(UpdateState.UNKNOWN)) {
          case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED -> true;
          case COMPLETED, ROLLBACK_COMPLETED, UNRECOGNIZED -> false;
          // An update has no status before it starts, or if it was resumed after its last task.
          case UNKNOWN ->
              new Rollouts(change.state(), old, change.context().now()).fallback().isPresent();
        };
  }
}
