package dev.swarm.cli.e2e.fleet;

import java.util.Map;
import java.util.Optional;

/**
 * The measurements of one run.
 *
 * @param initialMegabytes the manager's RSS before the first agent joined
 */
record RunResult(FleetLoad load, double initialMegabytes, Map<FleetStep, StepResult> steps) {
  Optional<StepResult> step(FleetStep step) {
    return Optional.ofNullable(steps.get(step));
  }
}
