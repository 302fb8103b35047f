package dev.swarm.core.health;

import dev.swarm.core.PublicApi;
import java.util.List;

/**
 * A cluster's health status and problems.
 *
 * @param problems one message for each problem, with its remedy. Cluster-wide problems, such as a
 *     lost quorum, come first, then those of managers, nodes, services and networks
 */
@PublicApi
public record HealthReport(Status status, Quorum quorum, List<String> problems) {
  /** The overall status, from best to worst. */
  public enum Status {
    HEALTHY,
    /** The cluster works, but has problems that need attention. */
    DEGRADED,
    /** No changes are accepted, failed tasks are not replaced, and at-most-one tasks stop. */
    NO_QUORUM
  }

  /**
   * The number of managers, compared with the majority that Raft needs.
   *
   * @param answering how many managers responded
   * @param needed how many managers form a majority
   */
  public record Quorum(int managers, int answering, int needed) {

    /** Returns how many more managers can fail without losing the quorum. */
    public int spare() {
      return Math.max(0, answering - needed);
    }
  }

  public HealthReport {
    problems = List.copyOf(problems);
  }
}
