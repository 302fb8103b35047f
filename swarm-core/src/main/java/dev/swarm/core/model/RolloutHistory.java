package dev.swarm.core.model;

import dev.swarm.log.v1.Resubmission;
import dev.swarm.v1.ServiceRollout;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/**
 * The rollouts of a service that have ended. The store removes it with the service.
 *
 * @param id the service's ID
 * @param ended oldest first
 * @param completed the last completed spec, while the service's previous spec is an unfinished one
 *     that runs beside canaries
 * @param resubmission present while Docker's clients see the current spec as the previous one too
 */
public record RolloutHistory(
    String id,
    Meta meta,
    List<ServiceRollout> ended,
    Optional<ServiceSpec> completed,
    Optional<Resubmission> resubmission) {
  public RolloutHistory(
      String id, Meta meta, List<ServiceRollout> ended, Optional<ServiceSpec> completed) {
    this(id, meta, ended, completed, Optional.empty());
  }

  public RolloutHistory withMeta(Meta newMeta) {
    return new RolloutHistory(id, newMeta, ended, completed, resubmission);
  }
}
