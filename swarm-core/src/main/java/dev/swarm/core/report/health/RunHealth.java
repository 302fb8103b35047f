package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import dev.swarm.v1.RemedyAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports a job's failed and missed runs, until a later run succeeds. */
final class RunHealth {
  /** A run that lasts this many scheduled times probably hangs. */
  private static final int SKIPS_MAX = 3;

  /** A queued time may wait this long unreported, for example during a failover. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private RunHealth() {}

  static Optional<String> failed(Snapshot state, Service service) {
    Optional<String> recorded = failedSinceSuccess(service);
    if (recorded.isPresent()) {
      return recorded;
    }
    // The job of "compose run" returns its exit code to its caller, and never runs again.
    if (ProjectLabels.isProject(service.spec().getAnnotations())
        && ProjectLabels.isRun(service.spec())) {
      return Optional.empty();
    }
    return switch (failedTasks(state, service).size()) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of("a task failed, and will not restart");
      default -> Optional.of("several tasks failed, and will not restart");
    };
  }

  /** Returns the failed tasks of a job without a schedule, once all tasks of its run have ended. */
  static List<Task> failedTasks(Snapshot state, Service service) {
    if (!service.mode().isJob()
        || JobRuns.isScheduled(service)
        || StoppedServices.wantsNoTasks(service.spec())) {
      return List.of();
    }
    List<Task> tasks = NewestTasks.ofRun(state, service);
    if (!tasks.stream().allMatch(task -> task.state().isTerminal())) {
      return List.of();
    }
    return tasks.stream().filter(ReplicaSlotHealth::hasFailed).toList();
  }

  private static Optional<String> failedSinceSuccess(Service service) {
    return sinceSuccess(service)
        .filter(run -> run.getState() == State.FAILED)
        .findFirst()
        .map(run -> "run %d failed (%s)".formatted(run.getNumber(), run.getMessage()))
        .or(() -> replacedRepeatedly(service));
  }

  private static Optional<String> replacedRepeatedly(Service service) {
    long count = sinceSuccess(service).filter(run -> run.getState() == State.REPLACED).count();
    return count < SKIPS_MAX
        ? Optional.empty()
        : Optional.of("%d runs were replaced before they finished".formatted(count));
  }

  static Optional<String> missed(Service service, Instant now) {
    if (JobRuns.isScheduled(service) && Schedule.of(service.spec()).isEmpty()) {
      return Optional.of("no run starts, because the leader does not know the time zone");
    }
    long active = JobRuns.active(service).map(JobRun::getNumber).orElse(Long.MAX_VALUE);
    Optional<Instant> waiting = longWaiting(service, now);
    if (waiting.isPresent()) {
      return Optional.of("the run of %s still waits for run %d".formatted(waiting.get(), active));
    }
    Stream<JobRun> omitted =
        sinceSuccess(service)
            .filter(run ->
                run.getState() == State.MISSED
                    || (run.getNumber() > active && suggestsAHang(service, run, now)));
    Optional<JobRun> dropped =
        JobRuns.of(service).flatMap(status -> JobRuns.recentlyMissed(status, now));
    return Stream.concat(omitted, dropped.stream())
        .findFirst()
        .map(run ->
            "%s of %s did not start (%s)"
                .formatted(
                    run.getTimes() == 1 ? "the run" : run.getTimes() + " runs as",
                    Durations.toJava(run.getScheduledAt()),
                    run.getMessage()));
  }

  /** An application's daily run must not hang unreported for three days. */
  private static boolean suggestsAHang(Service service, JobRun skipped, Instant now) {
    return skipped.getTimes() >= SKIPS_MAX
        || (EmbeddedService.isEmbedded(service.spec())
            && Durations.toJava(skipped.getScheduledAt()).plus(WAIT_MAX).isBefore(now));
  }

  /** Returns the oldest queued time, if runs have held it up for too long. */
  private static Optional<Instant> longWaiting(Service service, Instant now) {
    if (JobRuns.active(service).isEmpty()
        || Schedule.of(service.spec()).filter(Schedule::queues).isEmpty()) {
      return Optional.empty();
    }
    return JobRuns.next(service).filter(now.minus(WAIT_MAX)::isAfter);
  }

  static Stream<JobRun> sinceSuccess(Service service) {
    return JobRuns.of(service).stream()
        .flatMap(status -> status.getRunsList().reversed().stream())
        .takeWhile(run -> run.getState() != State.SUCCEEDED);
  }

  static void check(ServiceHealth health, Optional<Service> job, ProblemList problems) {
    Optional<String> problem = health.failedRun().or(health::missedRun);
    if (problem.isEmpty()) {
      return;
    }
    String name = health.name();
    // Only a job with a record of its runs can be run on request.
    Optional<Service> runnable = job.filter(service -> JobRuns.of(service).isPresent());
    String remedy =
        runnable.isPresent()
            ? "See 'swarm service runs %1$s' and 'swarm service logs %1$s'; 'swarm service run %1$s' runs it now"
                .formatted(name)
            : "See 'swarm service logs %1$s'; run the job again with 'swarm service update --force %1$s', or remove it with 'swarm service rm %1$s'"
                .formatted(name);
    ProblemKind kind =
        health.failedRun().isPresent() ? ProblemKind.RUN_FAILED : ProblemKind.RUN_MISSED;
    Finding finding = problems.add(kind, name, "job " + name + ": " + problem.get(), ". ", remedy);
    runnable.ifPresent(service -> finding.offer(RemedyAction.Kind.RUN_JOB, service.id().value()));
  }
}
