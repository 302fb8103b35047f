package dev.swarm.core.placement.job;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import dev.swarm.v1.ScheduleStatus;
import dev.swarm.v1.ZoneOffsets;
import docker.swarmkit.v1.JobStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes a scheduled job's runs. All changes are stored together, with the service. */
public final class RunEditor {
  private static final int RUNS_MAX = 20;

  /** The length of a service's ID. */
  private static final int RUN_NAME_MAX = 25;

  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final ScheduleStatus.Builder status;
  private boolean newIteration;

  public RunEditor(Snapshot snapshot, Service service, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    status = JobRuns.of(service).orElse(ScheduleStatus.getDefaultInstance()).toBuilder();
  }

  /**
   * Returns the service after its creation or update, which starts no run.
   *
   * @param before empty for a new service
   */
  public Service edited(Optional<Service> before) {
    Optional<Schedule> old =
        before.filter(it -> JobRuns.of(it).isPresent()).flatMap(it -> Schedule.of(it.spec()));
    if (old.flatMap(it -> Schedule.of(service.spec()).filter(it::hasTimesOf)).isEmpty()) {
      checked();
    }
    if (before.filter(it -> JobRuns.of(it).isEmpty() && hasUnfinishedTasks(it)).isPresent()) {
      // An ordinary job that gets a schedule finishes its current run.
      add(begin().setState(State.RUNNING).setStartedAt(job().getLastExecution()));
    }
    if (before.filter(it -> it.specVersion() == service.specVersion()).isEmpty()) {
      status.setEditedVersion(service.specVersion());
    }
    return service.withJob(job().toBuilder().setSchedule(status).build());
  }

  /** Returns a job that has no schedule with a record of its present run. */
  Service withRunningRun() {
    add(
        begin()
            .setState(State.RUNNING)
            .setStartedAt(job().getLastExecution())
            .setRequestId(RestoredJobs.REQUEST_ID));
    status.setEditedVersion(service.specVersion());
    return service.withJob(job().toBuilder().setSchedule(status).build());
  }

  private boolean hasUnfinishedTasks(Service job) {
    ServiceTasks tasks = snapshot.tasksOf(job.id());
    return tasks.runnable().size() > tasks.completed();
  }

  public Optional<JobRun> active() {
    return JobRuns.active(status);
  }

  /** Stores the leader's offsets for the schedule's zone, unless the job has newer ones. */
  public void offerOffsets(Schedule schedule, ZoneOffsets known) {
    if (ZoneTables.replaces(known, status.getZoneOffsets(), now)) {
      ScheduledTimes.changeOffsets(schedule, status, known);
    }
  }

  /** Handles the times that are due. Unless they queue, only the latest one can start a run. */
  public void handleDue(Schedule schedule) {
    Instant due = ScheduledTimes.next(schedule, status, Durations.toJava(status.getCheckedUntil()));
    boolean restored = status.getGeneration() != JobRuns.generation(snapshot);
    if (due.isAfter(now)) {
      if (restored) {
        checked();
      }
      return;
    }
    if (schedule.queues() && !restored && !Drill.isOn(snapshot)) {
      takeOldest(schedule, due);
      return;
    }
    Instant latest = ScheduledTimes.latest(schedule, status, due, now);
    // A backup does not show which later times have run.
    boolean late = restored || now.isAfter(latest.plus(schedule.deadline()));
    int missed = ScheduledTimes.count(schedule, status, due, late ? latest.plusNanos(1) : latest);
    if (missed > 0) {
      add(
          omitted(State.MISSED, due, missed)
              .setMessage(
                  restored
                      ? "the swarm was restored from an older backup"
                      : "the swarm had no leader at that time, or its clock jumped"));
    }
    if (!late) {
      ScheduledTimes.use(schedule, status, latest);
      if (Drill.isOn(snapshot)) {
        skip(latest, Drill.REASON);
      } else if (active().isPresent() && !schedule.replaces()) {
        skip(latest, "the previous run had not ended");
      } else {
        queueFor(latest);
      }
    }
    checked();
  }

  /** Gives the oldest due time within its deadline a run. The later times stay due. */
  private void takeOldest(Schedule schedule, Instant due) {
    if (active().isPresent()) {
      return;
    }
    Instant oldest = due;
    Instant expired = now.minus(schedule.deadline());
    if (due.isBefore(expired)) {
      oldest = ScheduledTimes.next(schedule, status, expired.minusNanos(1));
      add(
          omitted(State.MISSED, due, ScheduledTimes.count(schedule, status, due, oldest))
              .setEndedAt(Durations.toWire(now))
              .setMessage("an outage or earlier runs lasted beyond the deadline"));
    }
    if (oldest.isAfter(now)) {
      checked();
      return;
    }
    ScheduledTimes.use(schedule, status, oldest);
    queueFor(oldest);
    status.setCheckedUntil(Durations.toWire(oldest));
  }

  private void queueFor(Instant time) {
    var _ = queue(JobRun.newBuilder().setScheduledAt(Durations.toWire(time)).build());
  }

  private void checked() {
    status.setCheckedUntil(Durations.toWire(now)).setGeneration(JobRuns.generation(snapshot));
  }

  private void skip(Instant time, String why) {
    int last = status.getRunsCount() - 1;
    JobRun previous = last < 0 ? JobRun.getDefaultInstance() : status.getRuns(last);
    if (previous.getState() == State.SKIPPED && previous.getMessage().equals(why)) {
      status.setRuns(last, previous.toBuilder().setTimes(previous.getTimes() + 1));
    } else {
      add(omitted(State.SKIPPED, time, 1).setMessage(why));
    }
  }

  private static JobRun.Builder omitted(State state, Instant first, int times) {
    return JobRun.newBuilder()
        .setState(state)
        .setScheduledAt(Durations.toWire(first))
        .setTimes(times);
  }

  /** Adds a pending run with the fields of {@code origin}, which replaces the active run. */
  public JobRun queue(JobRun origin) {
    end(State.REPLACED, "a newer run started");
    add(begin().mergeFrom(origin));
    return status.getRunsList().getLast();
  }

  private JobRun.Builder begin() {
    return JobRun.newBuilder()
        .setState(State.PENDING)
        .setStartedAt(Durations.toWire(now))
        .setGeneration(JobRuns.generation(snapshot));
  }

  private void add(JobRun.Builder run) {
    status.addRuns(
        run.setNumber(
            status.getRunsCount() == 0 ? 1 : status.getRunsList().getLast().getNumber() + 1));
    if (status.getRunsCount() > RUNS_MAX) {
      removeOldest();
    }
  }

  /** Keeps the active run, and the missed times that health still reports. */
  private void removeOldest() {
    Optional<JobRun> missed = JobRuns.recentlyMissed(status, now);
    int oldest = 0;
    while (JobRuns.isActive(status.getRuns(oldest))
        || missed.equals(Optional.of(status.getRuns(oldest)))) {
      oldest++;
    }
    status.removeRuns(oldest);
  }

  /** Starts the pending run as a new iteration of the job. */
  public void start() {
    editActive(run -> run.setState(State.RUNNING));
    newIteration = true;
    status.clearRunIdPrefix();
    if (snapshot.has(ClusterFeature.QUEUED_RUNS)) {
      active()
          .filter(JobRun::hasScheduledAt)
          .ifPresent(run -> status.setRunIdPrefix(runIdPrefix(run)));
    }
  }

  /**
   * Users store run IDs, so this must never change. A long name is hashed, so that an ID fits
   * wherever one with a service's ID does, such as in a host name.
   */
  private String runIdPrefix(JobRun run) {
    String name = service.name();
    String fitting =
        name.length() <= RUN_NAME_MAX ? name : Sha256.hex(name).substring(0, RUN_NAME_MAX);
    return fitting + "." + run.getScheduledAt().getSeconds();
  }

  /** Ends the active run, if there is one. */
  public void end(State state, String message) {
    editActive(run -> run.mergeFrom(RunAttempts.addTo(run.build(), snapshot, service)));
    editActive(run -> run.setState(state).setMessage(message).setEndedAt(Durations.toWire(now)));
  }

  private void editActive(Consumer<JobRun.Builder> edit) {
    for (int i = 0; i < status.getRunsCount(); i++) {
      if (JobRuns.isActive(status.getRuns(i))) {
        JobRun.Builder run = status.getRuns(i).toBuilder();
        edit.accept(run);
        status.setRuns(i, run);
      }
    }
  }

  public boolean hasChanges() {
    return !status.build().equals(job().getSchedule());
  }

  /** Returns the change that stores the edits in the Raft entry with this index. */
  public Change change(long index) {
    JobStatus.Builder job = job().toBuilder().setSchedule(status);
    Service changed = service;
    if (newIteration) {
      job.clearSkippedNodeIds()
          .setLastExecution(Durations.toWire(now))
          .getJobIterationBuilder()
          .setIndex(job.getJobIteration().getIndex() + 1);
      // Restart attempts are counted per spec version.
      changed = service.withSpecVersion(Math.max(index, service.specVersion()));
    }
    return new Change.PutService(changed.withJob(job.build()));
  }

  private JobStatus job() {
    return service.job().orElse(JobStatus.getDefaultInstance());
  }
}
