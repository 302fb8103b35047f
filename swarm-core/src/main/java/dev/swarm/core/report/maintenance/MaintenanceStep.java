package dev.swarm.core.report.maintenance;

import dev.swarm.v1.MaintenanceRun;

/**
 * The outcome of a maintenance decision.
 *
 * @param run the progress to store
 * @param effect applies to the node that was current before this step
 * @param waitingFor why the run cannot advance yet; may be empty
 */
public record MaintenanceStep(MaintenanceRun run, Effect effect, String waitingFor) {
  /** The change to a node that is committed together with the progress. */
  public enum Effect {
    NONE,
    DRAIN,
    ACTIVATE,
    RESTORE_AVAILABILITY
  }

  static MaintenanceStep to(MaintenanceRun run) {
    return new MaintenanceStep(run, Effect.NONE, "");
  }

  MaintenanceStep with(Effect next) {
    return new MaintenanceStep(run, next, waitingFor);
  }
}
