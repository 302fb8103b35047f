package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports a scheduled job's failed and missed runs, until a later run succeeds. */
final class RunHealth {
  /** A run that lasts this many scheduled times probably hangs. */
  private static final int SKIPS_MAX = 3;

  /** A queued time may wait this long unreported, for example during a failover. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private RunHealth() {}

  static Optional<String> failed(Service service) {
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

  static Optional<Finding> check(ServiceHealth service, ProblemList problems) {
    return service
        .failedRun()
        .or(service::missedRun)
        .map(problem ->
            problems.add(
                service.failedRun().isPresent() ? ProblemKind.RUN_FAILED : ProblemKind.RUN_MISSED,
                service.name(),
                "job " + service.name() + ": " + problem,
                ". ",
                "See 'swarm service runs %1$s' and 'swarm service logs %1$s'; 'swarm service run %1$s' runs it now"
                    .formatted(service.name())));
  }
}
