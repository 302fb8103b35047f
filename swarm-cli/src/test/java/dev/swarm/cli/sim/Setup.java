package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.base.level.FeatureLevel;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The cluster of one run, and the conditions that last for the whole run. */
final class Setup {
  private final ScriptLine line;
  private final Set<Feature> conditions = EnumSet.noneOf(Feature.class);

  Setup(ScriptLine line) {
    this.line = line;
    Feature.CONDITIONS.stream().filter(one -> line.has(one.flag())).forEach(conditions::add);
  }

  ScriptLine line() {
    return line;
  }

  /** Determines the timing, the IDs and the sizes of the machines. */
  long seed() {
    return line.value("seed").map(Long::parseLong).orElse(0L);
  }

  int managers() {
    return number("managers", 1);
  }

  int workers() {
    return number("workers", 2);
  }

  int featureLevel() {
    return number("feature-level", FeatureLevel.known());
  }

  /** Returns the version with which the copies of an application start; zero is none. */
  int applicationVersion() {
    return number("version", 1);
  }

  /** Returns the swarm's {@code --reschedule-after}, unless it has the default. */
  Optional<String> rescheduleAfter() {
    return line.value("reschedule-after");
  }

  int taskHistoryLimit() {
    return number("task-history-limit", 5);
  }

  /** Returns the scenario that follows once the cluster has converged. */
  Optional<SingleFaultScenario.Kind> drill() {
    return line.value("drill").map(SingleFaultScenario.Kind::valueOf);
  }

  /** Whether the managers raise the fencing tokens after they have all restarted. */
  boolean detectsColdStarts() {
    return line.has("cold-starts");
  }

  boolean has(Feature condition) {
    return conditions.contains(condition);
  }

  private int number(String flag, int otherwise) {
    return line.value(flag).map(Integer::parseInt).orElse(otherwise);
  }
}
