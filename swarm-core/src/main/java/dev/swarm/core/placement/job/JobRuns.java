package dev.swarm.core.placement.job;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import dev.swarm.v1.ScheduleStatus;
import dev.swarm.v1.ScheduleStatusOrBuilder;
import docker.swarmkit.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reads the state of a scheduled job's runs. */
public final class JobRuns {
  private static final Duration MISSED_REPORTED_FOR = Duration.ofHours(1);

  private JobRuns() {}

  /**
   * Returns the times that a queue has dropped within the last hour. The queue's next success
   * follows within seconds, so only the success of a run on request ends this early.
   */
  public static Optional<JobRun> recentlyMissed(ScheduleStatusOrBuilder status, Instant now) {
    return status.getRunsList().reversed().stream()
        .takeWhile(run -> run.getState() != State.SUCCEEDED || run.hasScheduledAt())
        .filter(run -> run.getState() == State.MISSED && run.hasEndedAt())
        .findFirst()
        .filter(run -> Durations.toJava(run.getEndedAt()).plus(MISSED_REPORTED_FOR).isAfter(now));
  }

  /** Returns empty unless the job's runs start on a schedule or on request. */
  public static Optional<ScheduleStatus> of(Service service) {
    return service.job().filter(JobStatus::hasSchedule).map(JobStatus::getSchedule);
  }

  /** Returns false once the schedule is removed, although the runs stay until the next update. */
  public static boolean isScheduled(Service service) {
    return of(service).isPresent()
        && service.spec().getAnnotations().containsLabels(Schedule.LABEL);
  }

  /** Returns the run that is pending or running. */
  public static Optional<JobRun> active(Service service) {
    return of(service).flatMap(JobRuns::active);
  }

  static Optional<JobRun> active(ScheduleStatusOrBuilder status) {
    return status.getRunsList().stream().filter(JobRuns::isActive).findAny();
  }

  public static boolean isActive(JobRun run) {
    return run.getState() == State.PENDING || run.getState() == State.RUNNING;
  }

  /**
   * Whether the service is a scheduled job that must get no new tasks. A run in a backup gets none
   * after a restore, because it may have finished after the backup.
   */
  public static boolean isIdle(Snapshot snapshot, Service service) {
    return of(service).isPresent()
        && active(service)
            .filter(run -> run.getState() == State.RUNNING && !isRestored(snapshot, run))
            .isEmpty();
  }

  public static boolean isRestored(Snapshot snapshot, JobRun run) {
    return run.getGeneration() != generation(snapshot);
  }

  static int generation(Snapshot snapshot) {
    return Generations.of(snapshot);
  }

  /** Returns the service's spec version, without the increases that scheduled runs caused. */
  public static long editedVersion(Service service) {
    return of(service).map(ScheduleStatus::getEditedVersion).orElse(service.specVersion());
  }

  /** Returns when the next run is due; empty if the job is suspended or has no schedule. */
  public static Optional<Instant> next(Service service) {
    return of(service)
        .flatMap(status ->
            Schedule.of(service.spec())
                .filter(schedule -> !schedule.suspended())
                .map(schedule ->
                    ScheduledTimes.next(
                        schedule, status, Durations.toJava(status.getCheckedUntil()))));
  }

  /** Says when the job runs next. */
  public static String summary(Service service) {
    return next(service)
        .map(at -> "job scheduled: the next run starts at " + at)
        .orElse("job not run: its schedule is suspended or was removed");
  }
}
