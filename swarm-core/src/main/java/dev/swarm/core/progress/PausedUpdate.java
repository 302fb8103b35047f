package dev.swarm.core.progress;

import dev.swarm.core.store.UpdateRules;
import dev.swarm.v1.Canary;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Optional;

/** Reports an update that has canaries or that a user paused. It is neither done nor failed. */
final class PausedUpdate {
  private PausedUpdate() {}

  /** Returns empty for any other update, and for failed canaries. */
  static Optional<Progress> outcome(UpdateStatus update, ServiceProgress.Builder out) {
    if (UpdateRules.isHeld(update)) {
      out.setHeld(true).setAwaitsUser(update.getState() != UpdateStatus.UpdateState.UPDATING);
      return Optional.of(Progresses.waiting(update.getMessage()));
    }
    if (!update.hasCanary() || update.getCanary().getPhase() == Canary.Phase.FAILED) {
      return Optional.empty();
    }
    if (update.getCanary().getSlotsCount() == 0) {
      out.setHeld(true).setAwaitsUser(true);
      return Optional.of(
          Progresses.waiting(
              "the update has not been promoted, and has no canaries while the service has no"
                  + " replicas"));
    }
    return Optional.of(
        Progresses.waiting(
            out.getObstaclesCount() > 0
                ? out.getObstacles(0)
                : "its canaries have not run for the update's monitor period yet"));
  }
}
