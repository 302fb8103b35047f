package dev.swarm.core.deploy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.schedule.JobRuns;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.DeploymentOrBuilder;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds what other clients have changed since a deploy started, which it must not undo. */
record ConcurrentChanges(StackCluster cluster, DeploymentOrBuilder deploy) {
  /** A step that had to wait must not undo a change that is newer than the deploy. */
  void requireUntouched(DeployStep step) throws RejectedException {
    if (isStored()
        && DeploySteps.noun(step).equals("service")
        && cluster
            .service(step.getName())
            .filter(service -> hasForeignTasks(service) && !wasRolledBackAutomatically(service))
            .isPresent()) {
      throw new RejectedException(
          Refuse.precondition("another client changed it during the deploy; deploy again"));
    }
  }

  /** The managers cannot end a deploy that a client runs, but they list newer revisions. */
  boolean hasNewerRevision() {
    long own = Math.max(deploy.getBaseline(), deploy.getRevision());
    return !isStored()
        && deploy.getBaseline() != 0
        && cluster.history().stream().anyMatch(revision -> revision.getNumber() > own);
  }

  /** Finds a service that was added, removed or given new tasks by something but this deploy. */
  Optional<String> changedService() {
    Set<String> expected = new TreeSet<>();
    cluster.history().stream()
        .filter(revision -> revision.getNumber() == deploy.getBaseline())
        .flatMap(revision -> revision.getServicesList().stream())
        .forEach(service -> expected.add(service.getName()));
    for (DeployStep step : deploy.getDoneList()) {
      if (step.getKind() == Kind.SERVICE) {
        expected.add(step.getName());
      } else if (step.getKind() == Kind.PRUNE) {
        expected.remove(step.getName());
      }
    }
    for (Service service : cluster.services()) {
      expected.remove(service.name());
      if (hasForeignTasks(service)
          && !(wasRolledBackAutomatically(service) && submission(service).isPresent())) {
        return Optional.of(service.name());
      }
    }
    return expected.stream().findFirst();
  }

  /** Whether the managers run the deploy. A client cannot see the versions of task specs. */
  private boolean isStored() {
    return deploy.getStartVersion() != 0;
  }

  /** Whether the service's task spec is newer than the deploy, and not the deploy's own. */
  private boolean hasForeignTasks(Service service) {
    long version = JobRuns.editedVersion(service);
    return version > deploy.getStartVersion()
        && version > submission(service).map(DeployStep::getSpecVersion).orElse(0L);
  }

  private Optional<DeployStep> submission(Service service) {
    return deploy.getDoneList().reversed().stream()
        .filter(step -> step.getId().equals(service.id().value()))
        .findFirst();
  }

  /** Only an automatic rollback discards the previous spec. */
  private static boolean wasRolledBackAutomatically(Service service) {
    return service.previous().isEmpty()
        && service.updateStatus().filter(ServiceConvergence::isRollback).isPresent();
  }
}
