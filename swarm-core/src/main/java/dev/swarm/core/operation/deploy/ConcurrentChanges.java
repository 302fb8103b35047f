package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.DeploymentOrBuilder;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.ServiceRollout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds what other clients have changed since a deploy started, which it must not undo. */
record ConcurrentChanges(StackCluster cluster, DeploymentOrBuilder deploy) {
  /**
   * Rejects a step for a service that another client has changed since the deploy started, as can
   * happen while the deploy waits. The step would undo that change.
   */
  void requireUntouched(DeployStep step) throws RejectedException {
    if (DeploySteps.noun(step).equals("service")
        && foreign(step.getName()).anyMatch(service -> !wasAbandoned(service))) {
      throw new RejectedException(
          Refuse.precondition("another client changed it during the deploy; deploy again"));
    }
  }

  /**
   * Returns the deploy's rollouts that another client has replaced, also those of earlier stages.
   */
  List<ServiceProgress> replacedRollouts() {
    if (!isStored()) {
      return cluster.changedByOthers().stream()
          .filter(service ->
              submission(service).isPresent()
                  && service.updateStatus().filter(ServiceConvergence::isRollback).isEmpty())
          .map(ConcurrentChanges::superseded)
          .toList();
    }
    Map<String, ServiceProgressRequest> submitted = DeployReport.submitted(deploy);
    submitted
        .entrySet()
        .removeIf(each ->
            cluster
                .service(each.getKey())
                .filter(
                    service -> ServiceConvergence.isReplaced(service, each.getValue().getRollout()))
                .isEmpty());
    return DeployReport.progress(submitted, cluster).stream()
        .filter(each ->
            each.getReplaced() && each.getRollout().getOutcome() != ServiceRollout.Outcome.FAILED)
        .toList();
  }

  /**
   * Whether another deploy has replaced one that a client runs. The managers cannot end such a
   * deploy, so the client looks for a revision that is newer than its own.
   */
  boolean hasNewerRevision() {
    long own = Math.max(deploy.getBaseline(), deploy.getRevision());
    return !isStored()
        && deploy.getBaseline() != 0
        && cluster.history().stream().anyMatch(revision -> revision.getNumber() > own);
  }

  /** Returns a service that was added, removed or given new tasks other than by this deploy. */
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
    List<String> changed = cluster.changedByOthers().stream().map(Service::name).toList();
    for (Service service : cluster.services()) {
      expected.remove(service.name());
      if ((hasForeignTasks(service) || changed.contains(service.name()))
          && !(wasAbandoned(service) && submission(service).isPresent())) {
        return Optional.of(service.name());
      }
    }
    return expected.stream().findFirst();
  }

  private Stream<Service> foreign(String name) {
    return isStored()
        ? cluster.service(name).filter(this::hasForeignTasks).stream()
        : cluster.changedByOthers().stream().filter(service -> service.name().equals(name));
  }

  private static ServiceProgress superseded(Service service) {
    return ServiceProgress.newBuilder()
        .setServiceId(service.id().value())
        .setName(service.name())
        .setProgress(
            Progresses.failed(
                "another client changed service " + service.name() + " during the deploy"))
        .build();
  }

  /**
   * Whether the managers store and run the deploy, as opposed to a client. Only the managers see
   * the versions of task specs, which {@link #hasForeignTasks} compares.
   */
  private boolean isStored() {
    return deploy.getStartVersion() != 0;
  }

  /** Whether the service's task spec is newer than the deploy, and not the deploy's own. */
  private boolean hasForeignTasks(Service service) {
    long version = Rollouts.idOf(service);
    return version > deploy.getStartVersion()
        && version > submission(service).map(DeployStep::getSpecVersion).orElse(0L);
  }

  private Optional<DeployStep> submission(Service service) {
    return deploy.getDoneList().reversed().stream()
        .filter(step -> step.getId().equals(service.id().value()))
        .findFirst();
  }

  /** Whether an unfinished update was rolled back, which leaves no change to protect. */
  private static boolean wasAbandoned(Service service) {
    return (service.previous().isEmpty()
            || !UpdateRules.status(service).getCanaryFailure().isEmpty())
        && service.updateStatus().filter(ServiceConvergence::isRollback).isPresent();
  }
}
