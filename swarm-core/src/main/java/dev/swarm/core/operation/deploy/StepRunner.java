package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.PortHandover;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Action;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.function.Function;

/**
 * Carries out the steps of a deploy that change the cluster. A dry run and the deploy itself use
 * this same code.
 *
 * @param deploy receives the steps that are done, and the numbers of revisions
 * @param parts finds the stack's objects by their keys in {@link StackParts}
 */
record StepRunner(
    StackCluster cluster, Deployment.Builder deploy, Function<String, Optional<StackSpec>> parts) {
  void run(DeployStep step) throws RejectedException {
    switch (step.getKind()) {
      case BASELINE -> recordBaseline();
      case RECORD -> record();
      case NETWORK -> createNetwork(step);
      case SECRET ->
          applyData(step, ApplyDataRequest.newBuilder().setSecret(part(step).getSecrets(0)));
      case CONFIG ->
          applyData(step, ApplyDataRequest.newBuilder().setConfig(part(step).getConfigs(0)));
      case VOLUME -> createVolume(step);
      case SERVICE -> submit(step);
      case RELEASE_PORTS -> releasePorts(step);
      case PRUNE -> prune(step);
      case RESTORE -> restored(cluster.rollBack(deploy.getBaseline()));
      case WAIT, CONVERGE, UNRECOGNIZED -> {}
    }
  }

  /** Returns the error message for a step that was rejected. */
  String failure(DeployStep step, String reason) {
    String verb =
        switch (step.getKind()) {
          case NETWORK, VOLUME -> "create";
          case SECRET, CONFIG -> "store";
          case SERVICE, RELEASE_PORTS ->
              cluster.service(step.getName()).isPresent() ? "update" : "create";
          case PRUNE -> "remove";
          case RESTORE -> "roll back";
          case BASELINE, RECORD, WAIT, CONVERGE, UNRECOGNIZED -> "deploy";
        };
    return "failed to %s %s %s: %s".formatted(verb, DeploySteps.noun(step), step.getName(), reason);
  }

  private StackSpec part(DeployStep step) throws RejectedException {
    return StackParts.keyOf(step)
        .flatMap(parts)
        .orElseThrow(() ->
            new RejectedException(Refuse.missing("its spec is no longer stored: deploy again")));
  }

  private void recordBaseline() throws RejectedException {
    try {
      deploy.setBaseline(
          recorded(
              cluster.record(
                  revision(StackRevision.Cause.BASELINE)
                      .setCompletedOnly(deploy.getRollbackOnFailure())
                      .build())));
    } catch (RejectedException e) {
      if (deploy.getRollbackOnFailure()) {
        throw new RejectedException(
            Refuse.precondition(
                "--rollback-on-failure needs a revision to return to, but the managers keep no"
                    + " revisions of the stack: "
                    + e.rejection().message()));
      }
    }
  }

  /**
   * Records the deploy as a revision. A failure is at most a warning, because a deploy must also
   * work for a stack that has no revisions.
   */
  void record() {
    try {
      deploy.setRevision(recorded(cluster.record(revision(StackRevision.Cause.DEPLOY).build())));
    } catch (RejectedException e) {
      if (e.rejection().kind() != Rejection.Kind.UNIMPLEMENTED) {
        cluster.warn(
            "no revision of stack %s was recorded: %s"
                .formatted(deploy.getStack(), e.rejection().message()));
      }
    }
  }

  /** Stores the outcome of the deploy's revision, if it has recorded one. */
  void finish(boolean succeeded) {
    // A failed deploy that changed nothing must not mark the running revision as failed.
    if (deploy.getRevision() != 0 && (succeeded || deploy.getRevision() != deploy.getBaseline())) {
      try {
        var _ =
            recorded(
                cluster.finish(
                    FinishRevisionRequest.newBuilder()
                        .setStack(deploy.getStack())
                        .setNumber(deploy.getRevision())
                        .setSucceeded(succeeded)
                        .setInterruption(interruption())
                        .build()));
      } catch (RejectedException e) {
        deploy.addWarnings(
            "the outcome of revision %d was not recorded: %s"
                .formatted(deploy.getRevision(), e.rejection().message()));
      }
    }
  }

  private ServiceRollout.Outcome interruption() {
    if (deploy.getCancelled()) {
      return ServiceRollout.Outcome.ABORTED;
    }
    return deploy.getFailuresCount() == 0
        ? ServiceRollout.Outcome.OPEN
        : deploy.getFailuresList().getLast().getRollout().getOutcome();
  }

  private RecordRevisionRequest.Builder revision(StackRevision.Cause cause) {
    return RecordRevisionRequest.newBuilder().setStack(deploy.getStack()).setCause(cause);
  }

  private long recorded(RecordRevisionResponse response) {
    deploy.addAllDone(DeploySteps.ofPruned(response.getPrunedList()));
    return response.getNumber();
  }

  private void restored(RollBackStackResponse rollback) {
    deploy.addAllDone(DeploySteps.ofRollback(rollback)).addAllWarnings(rollback.getWarningsList());
    // If the deploy changed only jobs, the rollback restores nothing and records no new revision.
    // The failed revision then stays current, and must not get the rollback's outcome.
    deploy.setRevision(rollback.getRecorded() == deploy.getRevision() ? 0 : rollback.getRecorded());
  }

  private void createNetwork(DeployStep step) throws RejectedException {
    NetworkSpec wanted = part(step).getNetworks(0);
    Optional<NetworkSpec> existing = cluster.network(step.getName());
    if (existing.isPresent()) {
      Refuse.ifPresent(DeclaredNetworks.conflict(existing.get(), wanted));
      DeclaredNetworks.ignoredChanges(existing.get(), wanted).ifPresent(cluster::warn);
    } else {
      cluster.createNetwork(wanted);
      deploy.addDone(step.toBuilder().setAction(Action.CREATED));
    }
  }

  private void createVolume(DeployStep step) throws RejectedException {
    if (cluster.ensureVolume(part(step).getVolumes(0))) {
      deploy.addDone(step.toBuilder().setAction(Action.CREATED));
    }
  }

  private void applyData(DeployStep step, ApplyDataRequest.Builder request)
      throws RejectedException {
    ApplyDataResponse applied = cluster.applyData(request.build());
    applied.getWarningsList().forEach(cluster::warn);
    deploy.addDone(
        step.toBuilder()
            .setAction(Action.valueOf(applied.getAction().name()))
            .setId(applied.getId())
            .setVersion(applied.getVersion()));
    deploy.addAllDone(DeploySteps.ofPruned(applied.getPrunedList()));
  }

  /**
   * Creates or updates a service. An unchanged service is updated too, which runs a job again,
   * resumes a paused update and stores new registry credentials.
   */
  private void submit(DeployStep step) throws RejectedException {
    Optional<Service> old = cluster.service(step.getName());
    ServiceSpec spec =
        new ServiceSpecResolver(cluster).resolve(part(step).getServices(0), old.map(Service::spec));
    if (old.isPresent()) {
      ServiceSpec.Builder next = spec.toBuilder();
      if (part(step).getServices(0).getStartExited() && hasExited(old.get())) {
        next.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1);
      }
      update(step, old.get(), next.build());
    } else {
      done(step.toBuilder().setAction(Action.CREATED), cluster.create(spec));
    }
  }

  private boolean hasExited(Service service) {
    return !service.mode().isJob()
        && cluster
            .progress(
                ServiceProgressRequest.newBuilder()
                    .setServiceId(service.id().value())
                    .setHasTimeout(true) // a task that is only slow has not failed
                    // A rollback does not count as a failure of the tasks that it has restored.
                    .setExpectsRollback(true)
                    .build())
            .filter(seen -> !seen.getStartingWriter())
            .filter(seen ->
                seen.getExited()
                    || seen.getCrashLoop()
                    || seen.getProgress().getState() == Progress.State.FAILED)
            .isPresent();
  }

  private void releasePorts(DeployStep step) throws RejectedException {
    ServiceSpec replacement = part(step).getServices(0).getSpec();
    Optional<Service> owner =
        cluster
            .service(step.getName())
            .filter(service -> PortHandover.blocks(service, replacement));
    if (owner.isPresent()) {
      update(step, owner.get(), PortHandover.release(owner.get(), replacement));
    }
  }

  private void update(DeployStep step, Service old, ServiceSpec spec) throws RejectedException {
    done(
        step.toBuilder().setAction(Action.UPDATED).setSince(old.meta().version()),
        cluster.update(old, spec));
  }

  private void prune(DeployStep step) throws RejectedException {
    Optional<Service> service = cluster.service(step.getName());
    if (service.isPresent()) {
      cluster.remove(service.get());
      done(step.toBuilder().setAction(Action.REMOVED), service.get());
    }
  }

  private void done(DeployStep.Builder step, Service service) {
    deploy.addDone(step.setId(service.id().value()).setSpecVersion(service.specVersion()));
  }
}
