package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.task.ExecTargets;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.wire.ExecWait;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Comparator;
import java.util.Optional;

/** Decides whether an exec can run in a service's newest version, must wait for it, or fails. */
public final class NewestVersion {

  private final Snapshot snapshot;
  private final ExecStart start;
  private final String name;

  /** The stack's newest deploy, if it has submitted the service or will. */
  private final Optional<Deployment> deploy;

  private NewestVersion(Snapshot snapshot, ExecStart start, String name) {
    this.snapshot = snapshot;
    this.start = start;
    this.name = name;
    Optional<String> stack =
        snapshot.serviceNamed(name).map(service -> StackLabel.of(service.spec().getAnnotations()));
    deploy =
        snapshot.table(StoredKinds.DEPLOYS).stream()
            .map(Deploy::deployment)
            .filter(each -> stack.map(each.getStack()::equals).orElseGet(() -> isPendingIn(each)))
            .filter(
                each -> isPendingIn(each) || each.getDoneList().stream().anyMatch(this::submits))
            .min(Comparator.comparing(Deployment::getStack));
  }

  /**
   * Selects a task like {@link ExecTargets#select}, but never one that a deploy or update is about
   * to replace.
   *
   * @throws RejectedException with an {@link ExecWait} message if a task of the newest version may
   *     start later, or if the update failed before the exec began
   */
  public static Task select(Snapshot snapshot, ExecStart start) throws RejectedException {
    return new NewestVersion(snapshot, start, start.getTarget().split("\\.", 2)[0]).selectTask();
  }

  private Task selectTask() throws RejectedException {
    if (hasAwaitedDeployFailed()) {
      throw failure("its deploy failed or was superseded");
    }
    Optional<Service> found = snapshot.serviceNamed(name);
    if (deploy.filter(this::isPendingIn).isPresent()
        && (found.isEmpty() || willChange(found.get(), deploy.orElseThrow()))) {
      throw waiting();
    }
    Service service =
        found.orElseThrow(
            () -> new RejectedException(Rejection.notFound("service " + name + " not found")));
    ExecTargets targets = new ExecTargets(snapshot);
    if (missesFailedDeploy(service)) {
      throw failure("the last deploy failed");
    }
    // After an automatic rollback, which leaves no previous spec, the newest version does not run.
    // After a user's rollback, the restored version counts as the newest, unless the exec has been
    // waiting for a deploy.
    if (service.updateStatus().filter(ServiceConvergence::isRollback).isPresent()
        && (service.previous().isEmpty() || !start.getAwaitedDeploy().isEmpty())) {
      throw failure("its update was rolled back");
    }
    try {
      return targets.select(
          start.getTarget(),
          start.getNode(),
          task -> task.isRunnable() && service.template().isCurrent(task));
    } catch (RejectedException e) {
      if (isRollingOut(service)) {
        throw waiting();
      }
      if (service
          .updateStatus()
          .filter(update -> update.getState() != UpdateStatus.UpdateState.COMPLETED)
          .isPresent()) {
        throw failure("its update failed or is paused");
      }
      throw e;
    }
  }

  /** Whether the stack's newest deploy failed before the service's step, or undid that step. */
  private boolean missesFailedDeploy(Service service) {
    Deployment last =
        StoredDeploys.find(snapshot, StackLabel.of(service.spec().getAnnotations()))
            .orElse(Deployment.getDefaultInstance());
    Optional<DeployStep> step = last.getDoneList().stream().filter(this::submits).findFirst();
    return switch (last.getState()) {
      case FAILED -> step.isEmpty();
      case ROLLING_BACK, ROLLED_BACK ->
          step.filter(done -> done.getAction() == DeployStep.Action.UNCHANGED).isEmpty();
      default -> false;
    };
  }

  private boolean submits(DeployStep step) {
    return step.getKind() == Kind.SERVICE && step.getName().equals(name);
  }

  private boolean isPendingIn(Deployment candidate) {
    return candidate.getPendingList().stream().anyMatch(this::submits);
  }

  private boolean isDeployIn(State state) {
    return deploy.filter(each -> each.getState() == state).isPresent();
  }

  private boolean hasAwaitedDeployFailed() {
    return !start.getAwaitedDeploy().isEmpty()
        && !(deploy.filter(each -> each.getId().equals(start.getAwaitedDeploy())).isPresent()
            && (isDeployIn(State.RUNNING) || isDeployIn(State.SUCCEEDED)));
  }

  /**
   * Whether the running deploy may replace the service's tasks. Finds out by a trial of the
   * service's pending step, so that an exec need not wait for a service that stays unchanged.
   */
  private boolean willChange(Service service, Deployment running) {
    StagedCluster trial =
        new StagedCluster(
            running.getStack(),
            snapshot,
            StoredDeploys.trial(snapshot, Durations.toJava(running.getStartedAt())),
            Permissions.ALL);
    StepRunner runner =
        new StepRunner(
            trial, running.toBuilder(), key -> StoredDeploys.part(snapshot, running, key));
    try {
      for (DeployStep step : running.getPendingList()) {
        if (step.getKind() == Kind.SECRET || step.getKind() == Kind.CONFIG) {
          return true; // the service may use the new version
        }
        if (submits(step)) {
          runner.run(step);
        }
      }
    } catch (RejectedException e) {
      return true; // the deploy reports the error
    }
    return trial
        .service(name)
        .filter(next -> next.template().runsLike(service.template()))
        .isEmpty();
  }

  private boolean isRollingOut(Service service) {
    if (deploy.filter(this::isPendingIn).isPresent()) {
      return true;
    }
    if (!isDeployIn(State.RUNNING)) {
      return service.isUpdating() && !isDeployIn(State.FAILED);
    }
    // Any time will do as the current one: it affects only the monitor period, and the wait ends
    // with the deploy in any case.
    return Optional.ofNullable(DeployReport.submitted(deploy.orElseThrow()).get(name))
        .flatMap(request -> ServiceConvergence.of(snapshot, request, service.meta().updatedAt()))
        .filter(seen ->
            seen.getProgress().getState() == Progress.State.WAITING && !seen.getAwaitsUser())
        .isPresent();
  }

  private RejectedException waiting() {
    String id = isDeployIn(State.RUNNING) ? deploy.orElseThrow().getId() : "";
    return new RejectedException(
        new Rejection(Rejection.Kind.UNAVAILABLE, ExecWait.message(name, id)));
  }

  /**
   * Returns the rejection for a newest version that does not run. It quotes no task's error,
   * because the caller's permissions have not been checked yet.
   */
  private RejectedException failure(String cause) {
    if (start.getAwaitedDeploy().isEmpty()) {
      return new RejectedException(Refuse.precondition(ExecWait.outdated(name, cause)));
    }
    return new RejectedException(
        Refuse.precondition(
            "service %1$s does not run its new version: %2$s. Find the cause with 'swarm stack status' and deploy again, or reach any version with 'swarm exec %1$s'"
                .formatted(name, cause)));
  }
}
