package dev.swarm.core.control.service;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.job.RunAttempts;
import dev.swarm.core.placement.job.RunEditor;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.ListRunsRequest;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.ScheduleStatus;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Handles the requests that start, list or change a job's runs. */
public final class JobControl {
  private static final int REQUEST_ID_MAX = 64;

  private JobControl() {}

  /**
   * Returns a job with its status after its creation, update or rollback. The change starts a run
   * only if the job has no schedule, before or after it.
   *
   * @param before empty for a new job
   */
  public static Service changed(
      Optional<Service> before, Service job, Snapshot snapshot, Instant now) {
    if (before.filter(JobRuns::isScheduled).isPresent() || Schedule.of(job.spec()).isPresent()) {
      return new RunEditor(snapshot, job, now).edited(before);
    }
    if (before.filter(old -> continuesRun(old.spec(), job.spec())).isPresent()) {
      return job.job().map(job::withJob).orElse(job);
    }
    JobStatus.Builder run = JobStatus.newBuilder().setLastExecution(Durations.toWire(now));
    run.getJobIterationBuilder()
        .setIndex(job.job().map(last -> last.getJobIteration().getIndex() + 1).orElse(0L));
    return job.withJob(run.build());
  }

  private static boolean continuesRun(ServiceSpec old, ServiceSpec spec) {
    return ProjectLabels.onlyPulls(old, spec) || ApplicationVersion.isOnlyDifference(old, spec);
  }

  /** Starts a run of a scheduled job, under its overlap policy. */
  public static Decision<JobRun> run(RunJobRequest request) {
    String id = request.getRequestId();
    return Refuse.unless(
        Checks.range(id.length(), 0, REQUEST_ID_MAX, "the length of the request ID"),
        () ->
            (draft, context) -> {
              Service job = draft.services().get(new ServiceId(request.getServiceId()));
              if (job == null) {
                return Verdict.reject(Refuse.notFound("service", request.getServiceId()));
              }
              Optional<JobRun> started =
                  JobRuns.of(job).stream()
                      .flatMap(status -> status.getRunsList().stream())
                      .filter(run -> !id.isEmpty() && run.getRequestId().equals(id))
                      .findAny();
              if (started.isPresent()) {
                return Verdict.accept(List.of(), snapshot -> started.get());
              }
              Optional<String> obstacle = obstacle(draft, job);
              if (obstacle.isPresent()) {
                return Verdict.reject(Refuse.precondition(obstacle.get()));
              }
              RunEditor runs = new RunEditor(draft, job, context.now());
              JobRun run = runs.queue(JobRun.newBuilder().setRequestId(id).build());
              return Verdict.accept(List.of(runs.change(context.index())), snapshot -> run);
            });
  }

  private static Optional<String> obstacle(Snapshot snapshot, Service job) {
    if (JobRuns.of(job).isEmpty()) {
      return Optional.of(notScheduled(job));
    }
    return OrchestrationPause.of(snapshot)
        .map(pause -> pause.refusal("run a job"))
        .or(() ->
            JobRuns.active(job)
                .filter(run -> Schedule.of(job.spec()).filter(Schedule::replaces).isEmpty())
                .map(run ->
                    "cannot run job %s: run %d has not ended; wait for it, or set --schedule-overlap replace"
                        .formatted(job.name(), run.getNumber())));
  }

  private static String notScheduled(Service service) {
    return "service %s is not a scheduled job: %s"
        .formatted(
            service.name(),
            service.mode().isJob()
                ? "give it a --schedule, or run it with 'swarm service update --force %s'"
                    .formatted(service.name())
                : "create one with --mode replicated-job and --schedule");
  }

  /** Lists a scheduled job's recent runs and its next time. */
  public static Verdict<ListRunsResponse> list(Snapshot snapshot, ListRunsRequest request) {
    Service job = snapshot.services().get(new ServiceId(request.getServiceId()));
    if (job == null) {
      return Verdict.reject(Refuse.notFound("service", request.getServiceId()));
    }
    Optional<ScheduleStatus> status = JobRuns.of(job);
    if (status.isEmpty()) {
      return Verdict.reject(Refuse.precondition(notScheduled(job)));
    }
    ListRunsResponse.Builder list =
        ListRunsResponse.newBuilder()
            .addAllRuns(
                status.get().getRunsList().reversed().stream()
                    .map(run -> RunAttempts.addTo(run, snapshot, job))
                    .toList())
            .setSuspended(Schedule.of(job.spec()).filter(Schedule::suspended).isPresent());
    JobRuns.next(job).map(Durations::toWire).ifPresent(list::setNextAt);
    return Verdict.accept(List.of(), _ -> list.build());
  }
}
