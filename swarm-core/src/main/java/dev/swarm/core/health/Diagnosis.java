package dev.swarm.core.health;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A health report with the details of its problems.
 *
 * @param problems one for each message of the report, in the same order
 * @param lastBackup when a manager last wrote a backup of the swarm
 */
@PublicApi
public record Diagnosis(HealthReport report, List<Problem> problems, Optional<Instant> lastBackup) {
  public Diagnosis {
    problems = List.copyOf(problems);
  }
}
