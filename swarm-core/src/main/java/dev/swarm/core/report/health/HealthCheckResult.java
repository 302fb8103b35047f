package dev.swarm.core.report.health;

import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;

/** The diagnosis of one health check, with the facts from which it is derived. */
public record HealthCheckResult(HealthFacts facts, Diagnosis diagnosis) {
  public HealthReport report() {
    return diagnosis.report();
  }
}
