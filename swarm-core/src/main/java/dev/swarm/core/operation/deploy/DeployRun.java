package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/** Takes a deploy as far as it can go now: runs its steps, waits, fails and rolls back. */
public final class DeployRun {
  /** A rollback removes a new service with its logs, so clients get this long to read them. */
  static final Duration LOG_GRACE = Duration.ofSeconds(2);

  private static final int FAILURES_MAX = 10;
  private static final int NAMES_MAX = 50;

  /**
   * How long after its last update a project's service may keep crashing. With the default backoff,
   * a replica that crashes immediately starts four times in this period.
   */
  private static final Duration CRASH_PERIOD = Duration.ofSeconds(45);

  private final Deployment.Builder deploy;
  private final StackCluster cluster;
  private final Function<String, Optional<StackSpec>> parts;
  private final StepRunner runner;
  private final ConcurrentChanges others;
  private final Instant now;
  private List<ServiceProgress> awaited = List.of();
  private Instant wakeAt = Instant.MAX;

  private DeployRun(
      Deployment deploy,
      StackCluster cluster,
      Function<String, Optional<StackSpec>> parts,
      Instant now) {
    this.deploy = deploy.toBuilder();
    this.cluster = cluster;
    this.parts = parts;
    this.runner = new StepRunner(cluster, this.deploy, parts);
    this.others = new ConcurrentChanges(cluster, this.deploy);
    this.now = now;
  }

  /**
   * The deploy after a run.
   *
   * @param wakeAt when to run it again even if no task changes
   */
  public record Result(DeployStatus status, Instant wakeAt) {}

  /**
   * Runs steps until one must wait, the deploy fails or ends, or the cluster is full.
   *
   * @param parts finds the stack's objects by their keys in {@link StackParts}
   */
  public static Result advance(
      Deployment deploy,
      StackCluster cluster,
      Function<String, Optional<StackSpec>> parts,
      Instant now) {
    DeployRun run = new DeployRun(deploy, cluster, parts, now);
    boolean more = true;
    while (more && DeployReport.isActive(run.deploy) && !cluster.isFull()) {
      more = run.step();
    }
    return run.result();
  }

  /** Like {@link #advance}, but takes at most one step, which shows whether the deploy can move. */
  static Result probe(
      Deployment deploy,
      StackCluster cluster,
      Function<String, Optional<StackSpec>> parts,
      Instant now) {
    DeployRun run = new DeployRun(deploy, cluster, parts, now);
    var _ = run.step();
    return run.result();
  }

  private Result result() {
    return new Result(DeployReport.of(deploy.build(), awaited), wakeAt);
  }

  /** Ends a running deploy at a user's request, without its automatic rollback. */
  static Deployment cancel(Deployment deploy, StackCluster cluster, Instant now) {
    DeployRun run =
        new DeployRun(
            deploy.toBuilder().setCancelled(true).build(), cluster, _ -> Optional.empty(), now);
    run.fail(
        List.of(
            ServiceProgress.newBuilder()
                .setProgress(
                    Progresses.failed(
                        "the deploy of stack %s was cancelled".formatted(deploy.getStack())))
                .build()));
    return run.deploy.build();
  }

  /** Returns a deploy that only waits for a stack's rollback, and records its outcome. */
  public static Deployment awaiting(
      String stack, RollBackStackResponse rollback, Duration timeout) {
    return Deployment.newBuilder()
        .setStack(stack)
        .setId(rollback.getDeployId())
        .setTimeout(Durations.toWire(timeout))
        .addAllDone(DeploySteps.ofRollback(rollback))
        .addAllWarnings(rollback.getWarningsList())
        .setRevision(rollback.getRecorded())
        .addPending(DeploySteps.of(Kind.CONVERGE, stack))
        .build();
  }

  /** Runs or awaits the next step. Returns whether another step may follow immediately. */
  private boolean step() {
    if (deploy.getPendingCount() == 0) {
      end(true);
      return false;
    }
    DeployStep next = deploy.getPending(0);
    if (next.getKind() == Kind.WAIT) {
      return await(true) || (deploy.getState() == State.RUNNING && bringReadyServiceForward());
    }
    if (next.getKind() == Kind.CONVERGE) {
      return await(false);
    }
    if (next.getKind() == Kind.RESTORE && !mayRestore()) {
      return false;
    }
    Optional<RunningJob> job = RunningJob.beforeNextStep(deploy, cluster);
    if (job.isPresent()) {
      awaitEnd(job.get());
      return false;
    }
    try {
      others.requireUntouched(next);
      runner.run(next);
      deploy.removePending(0);
      // No task has reacted yet, so the last wait starts with the next run.
      return deploy.getPendingCount() == 0 || deploy.getPending(0).getKind() != Kind.CONVERGE;
    } catch (RejectedException e) {
      fail(
          List.of(
              ServiceProgress.newBuilder()
                  .setProgress(Progresses.failed(runner.failure(next, e.rejection().message())))
                  .build()));
      return false;
    }
  }

  /**
   * Moves a service that has nothing left to wait for to the front of the pending steps. Returns
   * whether there was one.
   */
  private boolean bringReadyServiceForward() {
    ReadyServices ready = new ReadyServices(deploy, cluster, parts);
    OptionalInt index = ready.find();
    wakeWhenStable(ready.checked());
    if (index.isPresent()) {
      DeployStep step = deploy.getPending(index.getAsInt());
      deploy.removePending(index.getAsInt()).addPending(0, step);
    }
    return index.isPresent();
  }

  private void wakeWhenStable(Collection<ServiceProgress> services) {
    services.stream()
        .filter(ServiceProgress::hasStableIn)
        .forEach(service -> wakeNoLaterThan(now.plus(Durations.toJava(service.getStableIn()))));
  }

  private void awaitEnd(RunningJob job) {
    awaited = List.of(job.progress());
    if (!deploy.hasTimedFrom()) {
      deploy.setTimedFrom(Durations.toWire(now));
    }
    if (!awaitWithNotice(job.notice())) {
      fail(List.of(job.failure()));
    }
  }

  /** Returns false once the deploy has no more time to wait for a task that it must not stop. */
  private boolean awaitWithNotice(String notice) {
    Duration timeout = Durations.toJava(deploy.getTimeout());
    Duration limit = timeout.isZero() ? SlowStart.DEFAULT_WAIT : timeout;
    if (isDue(Durations.toJava(deploy.getTimedFrom()).plus(limit))) {
      return false;
    }
    if (!deploy.getWarningsList().contains(notice)) {
      deploy.addWarnings(notice);
    }
    return true;
  }

  /**
   * Whether the rollback may start now. Ends the deploy instead if another client has changed or
   * removed the stack since the deploy failed.
   */
  private boolean mayRestore() {
    if (!isDue(Durations.toJava(deploy.getTimedFrom()))) {
      return false;
    }
    Optional<String> obstacle = obstacleToRollback();
    if (obstacle.isPresent()) {
      deploy.addWarnings(obstacle.get());
      end(false);
      return false;
    }
    if (awaitsStartingWriter()) {
      return false;
    }
    deploy.setTimedFrom(Durations.toWire(now));
    return true;
  }

  /** Delays the rollback while a task may be migrating its data, and gives it up at the timeout. */
  private boolean awaitsStartingWriter() {
    awaited =
        DeployReport.progress(DeployReport.submitted(deploy), cluster).stream()
            .filter(ServiceProgress::getStartingWriter)
            .toList();
    if (awaited.isEmpty()) {
      return false;
    }
    if (!awaitWithNotice("The rollback waits for the starting tasks that write data.")) {
      deploy.addWarnings(sparedWriter(awaited.getFirst()));
      end(false);
    }
    return true;
  }

  private String sparedWriter(ServiceProgress service) {
    return ("Stack %1$s was not rolled back, because service %2$s is still starting, and may be"
            + " migrating its data. To stop it anyway, run 'swarm stack rollback %1$s %3$d'.")
        .formatted(deploy.getStack(), service.getName(), deploy.getBaseline());
  }

  /**
   * Checks the awaited services. Returns true if all have reached their goal, and fails the deploy
   * if they have failed or timed out.
   *
   * @param forDependencies whether later steps depend on the services; false for the final wait
   */
  private boolean await(boolean forDependencies) {
    awaited = DeployReport.progress(DeployReport.awaited(deploy), cluster);
    List<ServiceProgress> failed = new ArrayList<>(inState(Progress.State.FAILED));
    List<ServiceProgress> waiting = new ArrayList<>(inState(Progress.State.WAITING));
    for (ServiceProgress replaced : others.replacedRollouts()) {
      if (replaced.getProgress().getState() == Progress.State.FAILED) {
        fail(List.of(replaced));
        return false;
      }
      // No further step may follow while the service rolls back.
      if (waiting.stream().noneMatch(each -> each.getName().equals(replaced.getName()))) {
        waiting.add(replaced);
      }
    }
    Duration timeout = Durations.toJava(deploy.getTimeout());
    List<ServiceProgress> crashing =
        waiting.stream().filter(service -> timeout.isZero() && keepsCrashing(service)).toList();
    waiting.removeAll(crashing);
    crashing.forEach(service -> failed.add(crashed(service)));
    // If a step depends on the outcome, the first failure decides. Otherwise all are reported.
    boolean decided =
        waiting.isEmpty() || (!failed.isEmpty() && (forDependencies || mayRollBack()));
    // The timeout does not run while only held updates remain, and starts again after them.
    List<ServiceProgress> timed = waiting.stream().filter(service -> !service.getHeld()).toList();
    if (!decided && timed.isEmpty() && failed.isEmpty()) {
      deploy.clearTimedFrom();
      return false;
    }
    if (!deploy.hasTimedFrom()) {
      deploy.setTimedFrom(Durations.toWire(now));
    }
    decided |= timed.isEmpty();
    if (!decided
        && !timeout.isZero()
        && isDue(Durations.toJava(deploy.getTimedFrom()).plus(timeout))
        && !isHealthyInTime()) {
      timed.forEach(service -> failed.add(timedOut(service, timeout)));
    } else if (!decided) {
      wakeWhenStable(waiting);
      waiting.stream()
          .filter(ServiceProgress::hasFailsIn)
          .forEach(service -> wakeNoLaterThan(now.plus(Durations.toJava(service.getFailsIn()))));
      return false;
    }
    if (!failed.isEmpty()) {
      fail(failed);
      return false;
    }
    for (int left = forDependencies ? awaited.size() : 1; left > 0; left--) {
      deploy.addDone(deploy.getPending(0)).removePending(0);
    }
    return true;
  }

  /**
   * Whether the services are healthy, and only their monitoring period remains. That is no timeout,
   * because a client that waits only for health has already reported success.
   */
  private boolean isHealthyInTime() {
    return deploy.getPending(0).getGoal() == Goal.HEALTHY
        && DeployReport.onlyMonitors(DeployReport.of(deploy.build(), awaited));
  }

  /**
   * Whether a Compose project's service still crashes after {@link #CRASH_PERIOD}. Earlier crashes
   * are tolerated, because its database may still be starting.
   */
  private boolean keepsCrashing(ServiceProgress progress) {
    boolean awaitsRestart =
        progress.getReplicasCount() == 0
            ? progress.getCrashLoop()
            : progress.getReplicasList().stream()
                .anyMatch(replica ->
                    replica.getFailures() > 1 && replica.getState() != TaskState.STARTING);
    if (!awaitsRestart) {
      return false;
    }
    var service = cluster.service(progress.getName()).orElse(null);
    return service != null
        && ProjectLabels.isProject(service.spec().getAnnotations())
        && isDue(service.meta().updatedAt().plus(CRASH_PERIOD));
  }

  private static ServiceProgress crashed(ServiceProgress service) {
    return service.toBuilder()
        .setProgress(
            Progresses.failed(
                "tasks of service %s are failing repeatedly: %s"
                    .formatted(service.getName(), service.getProgress().getMessage())))
        .build();
  }

  private List<ServiceProgress> inState(Progress.State state) {
    return awaited.stream().filter(service -> service.getProgress().getState() == state).toList();
  }

  /** Whether a time has come. If not, the deploy runs again then. */
  private boolean isDue(Instant time) {
    wakeNoLaterThan(time);
    return !time.isAfter(now);
  }

  /** Schedules another run of the deploy, unless {@code time} has passed. */
  private void wakeNoLaterThan(Instant time) {
    if (time.isAfter(now) && time.isBefore(wakeAt)) {
      wakeAt = time;
    }
  }

  private static ServiceProgress timedOut(ServiceProgress service, Duration timeout) {
    String limit = timeout.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    return service.toBuilder()
        .setProgress(
            Progresses.failed(
                "timed out after %s waiting for service %s: %s"
                    .formatted(limit, service.getName(), service.getProgress().getMessage())))
        .build();
  }

  private boolean mayRollBack() {
    return deploy.getRollbackOnFailure()
        && !deploy.getCancelled()
        && deploy.getState() == State.RUNNING;
  }

  private void fail(List<ServiceProgress> failures) {
    failures.stream()
        .limit(FAILURES_MAX)
        .forEach(service ->
            deploy.addFailures(
                service.toBuilder()
                    .clearReplicas()
                    .clearObstacles()
                    .clearWarnings()
                    .clearFailsIn()
                    .clearStartingWriter()));
    if (mayRollBack() && others.hasNewerRevision()) {
      deploy.clearPending().setState(State.SUPERSEDED);
      return;
    }
    List<String> left = pending(Kind.SERVICE).map(DeployStep::getName).limit(NAMES_MAX).toList();
    if (!left.isEmpty() && deploy.getCancelled()) {
      deploy.addWarnings("Not deployed: " + String.join(", ", left));
    } else if (!left.isEmpty() && deploy.getPending(0).getKind() == Kind.WAIT) {
      deploy.addWarnings("Not deployed, because a dependency failed: " + String.join(", ", left));
    }
    if (deploy.getDoneCount() > 0 && pending(Kind.RECORD).findAny().isPresent()) {
      runner.record();
    }
    boolean rollsBack = mayRollBack() && deploy.getDoneCount() > 0;
    end(false);
    if (rollsBack) {
      rollBackOrWarn(failures);
    }
  }

  private void rollBackOrWarn(List<ServiceProgress> failures) {
    Optional<String> obstacle = obstacleToRollback();
    if (obstacle.isPresent()) {
      deploy.addWarnings(obstacle.get());
      return;
    }
    for (ServiceProgress service : failures) {
      if (service.getStartingWriter()) {
        deploy.addWarnings(sparedWriter(service));
        return;
      }
    }
    beginRollback(failures);
  }

  private Stream<DeployStep> pending(Kind kind) {
    return deploy.getPendingList().stream().filter(step -> step.getKind() == kind);
  }

  private Optional<String> obstacleToRollback() {
    if (deploy.getBaseline() == 0) {
      return Optional.of(
          ("Stack %1$s is new, so there is no revision to roll back to. Fix it and deploy again, or"
                  + " remove it with 'swarm stack rm %1$s'.")
              .formatted(deploy.getStack()));
    }
    return others
        .changedService()
        .map(service ->
            ("Stack %1$s was not rolled back, because another client changed service %2$s"
                    + " during the deploy. To undo both changes, run 'swarm stack rollback %1$s"
                    + " %3$d'.")
                .formatted(deploy.getStack(), service, deploy.getBaseline()));
  }

  private void beginRollback(List<ServiceProgress> failures) {
    boolean losesLogs =
        failures.stream()
            .anyMatch(service ->
                !service.getFailedTaskId().isEmpty()
                    && deploy.getDoneList().stream()
                        .anyMatch(step ->
                            step.getAction() == DeployStep.Action.CREATED
                                && step.getId().equals(service.getServiceId())));
    deploy
        .setState(State.ROLLING_BACK)
        .setTimedFrom(Durations.toWire(losesLogs ? now.plus(LOG_GRACE) : now));
    deploy
        .addPending(DeploySteps.of(Kind.RESTORE, deploy.getStack()))
        .addPending(DeploySteps.of(Kind.CONVERGE, deploy.getStack()));
  }

  private void end(boolean converged) {
    boolean restored =
        !deploy.getCancelled()
            && deploy.getState() == State.ROLLING_BACK
            && pending(Kind.RESTORE).findAny().isEmpty();
    runner.finish(converged);
    deploy
        .clearPending()
        .setState(restored ? State.ROLLED_BACK : converged ? State.SUCCEEDED : State.FAILED);
    if (restored) {
      deploy.addWarnings(
          "Stack %s was rolled back to revision %d%s. The deploy failed: %s"
              .formatted(
                  deploy.getStack(),
                  deploy.getBaseline(),
                  converged ? "" : ", but has not converged",
                  deploy.getFailures(0).getProgress().getMessage().lines().findFirst().orElse("")));
    }
  }
}
