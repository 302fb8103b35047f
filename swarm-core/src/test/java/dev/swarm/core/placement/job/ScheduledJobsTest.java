package dev.swarm.core.placement.job;

import static dev.swarm.core.stage.ServiceSpecFixtures.attempts;
import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static dev.swarm.v1.JobRun.State.FAILED;
import static dev.swarm.v1.JobRun.State.MISSED;
import static dev.swarm.v1.JobRun.State.PENDING;
import static dev.swarm.v1.JobRun.State.REPLACED;
import static dev.swarm.v1.JobRun.State.RUNNING;
import static dev.swarm.v1.JobRun.State.SKIPPED;
import static dev.swarm.v1.JobRun.State.SUCCEEDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.JobControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.orchestration.ScheduleController;
import dev.swarm.core.orchestration.ScheduleController.ScheduleKey;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.codec.TimeRewind;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduledJobsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ServiceSpec PLAIN =
      restart(job("job", 1, 1), RestartCondition.NONE, Duration.ZERO);
  private static final ServiceSpec HOURLY = label(PLAIN, Schedule.LABEL, "@hourly");
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final ServiceSpec QUEUED =
      label(label(PLAIN, Schedule.LABEL, "* * * * *"), Schedule.OVERLAP_LABEL, "queue");

  private TimeZones leadersZones = TimeZones.BUNDLED;
  private final ClusterFixture cluster =
      new ClusterFixture(
          Controllers.ALL.with(
              new ScheduleController((zone, now) -> leadersZones.offsets(zone, now))));
  private final NodeId node = cluster.node("n1");
  private ServiceId id = ServiceId.NONE;

  ScheduledJobsTest() {
    cluster.historyLimit(5);
  }

  private static Decision<docker.swarmkit.v1.CreateServiceResponse> creation(ServiceSpec spec) {
    return ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build());
  }

  private void create(ServiceSpec spec) {
    id = new ServiceId(cluster.accept(creation(spec)).getService().getId());
    cluster.run();
  }

  private void update(ServiceSpec spec) {
    submit(UpdateServiceRequest.newBuilder().setSpec(spec));
  }

  private void submit(UpdateServiceRequest.Builder request) {
    request
        .setServiceId(id.value())
        .getServiceVersionBuilder()
        .setIndex(service().meta().version());
    cluster.accept(ServiceControl.update(request.build()));
    cluster.run();
  }

  private Decision<JobRun> run(String request) {
    return JobControl.run(
        RunJobRequest.newBuilder().setServiceId(id.value()).setRequestId(request).build());
  }

  private String rejection(Decision<?> decision) {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id");
    return ((Verdict.Rejected<?>) decision.decide(cluster.snapshot(), context))
        .rejection()
        .message();
  }

  private void pass(Duration time) {
    cluster.advanceTime(time);
    cluster.run();
  }

  private void end(TaskState state) {
    cluster.liveTasks(id).forEach(task -> cluster.report(task.id(), state));
    cluster.run();
  }

  private Service service() {
    return cluster.service(id);
  }

  private List<JobRun> runs() {
    return JobRuns.of(service()).orElseThrow().getRunsList();
  }

  private void assertRuns(State... states) {
    assertEquals(List.of(states), runs().stream().map(JobRun::getState).toList());
  }

  private ServiceHealth health() {
    return ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst();
  }

  @Test
  void idleJobHasOneTimerAndNoChangeRunsIt() {
    create(HOURLY);
    update(image(HOURLY, "other"));
    submit(UpdateServiceRequest.newBuilder().setRollback(UpdateServiceRequest.Rollback.PREVIOUS));
    assertEquals(
        new Plan(List.of(), cluster.now().plus(HOUR), false),
        cluster.reconcileKey(new ScheduleKey(id)));
    var request = ServiceProgressRequest.newBuilder().setServiceId(id.value()).build();
    assertEquals(
        Progress.State.DONE,
        ServiceConvergence.of(cluster.snapshot(), request, cluster.now())
            .orElseThrow()
            .getProgress()
            .getState());

    update(PLAIN);
    pass(HOUR);
    assertEquals(List.of(), cluster.tasks());
    update(PLAIN);
    assertEquals(1, cluster.liveTasks(id).size(), "it is an ordinary job again");
  }

  @Test
  void runContinuesThroughAnUpdateAndALeaderChange() {
    create(HOURLY);
    pass(HOUR);
    Task task = cluster.only(cluster.liveTasks(id));
    update(image(HOURLY, "other"));
    cluster.failOver();
    cluster.run();
    assertEquals(task.id(), cluster.only(cluster.liveTasks(id)).id());
    end(TaskState.COMPLETE);
    assertRuns(SUCCEEDED);
    pass(HOUR);
    assertEquals(
        "other", cluster.only(cluster.liveTasks(id)).template().spec().getContainer().getImage());
  }

  @Test
  void runningJobThatGetsAScheduleFinishes() {
    create(PLAIN);
    update(HOURLY);
    end(TaskState.COMPLETE);
    assertRuns(SUCCEEDED);
    assertEquals(1, cluster.tasks().size());
  }

  @Test
  void eachRunHasItsOwnAttemptsAndAFailureShowsUntilASuccess() {
    create(attempts(restart(HOURLY, RestartCondition.ON_FAILURE, Duration.ZERO), 1, Duration.ZERO));
    for (TaskState retry : List.of(TaskState.FAILED, TaskState.COMPLETE)) {
      pass(HOUR);
      end(TaskState.FAILED);
      pass(Duration.ofMinutes(1));
      end(retry);
      assertEquals(retry == TaskState.FAILED, health().failedRun().isPresent());
    }
    assertRuns(FAILED, SUCCEEDED);
  }

  @Test
  void unfinishedRunSkipsLaterTimesAndRejectsRequests() {
    create(HOURLY);
    IntStream.range(0, 4).forEach(_ -> pass(HOUR));
    assertRuns(RUNNING, SKIPPED);
    assertEquals(3, runs().getLast().getTimes());
    assertTrue(health().missedRun().isPresent());
    assertTrue(rejection(run("")).contains("run 1 has not ended"));
  }

  @Test
  void replacementWaitsUntilTheOldTaskHasStoppedOrItsNodeStaysDown() {
    create(label(HOURLY, Schedule.OVERLAP_LABEL, "replace"));
    pass(HOUR);
    cluster.advanceTime(HOUR);
    assertRuns(REPLACED, PENDING);
    assertEquals(List.of(), cluster.liveTasks(id));
    cluster.run();
    cluster.advanceTime(HOUR);
    cluster.state(node, Node.State.DOWN);
    cluster.settle();
    assertRuns(REPLACED, REPLACED, PENDING);
    cluster.advanceTime(RescheduleDelay.BRIEF_OUTAGE);
    assertRuns(REPLACED, REPLACED, RUNNING);
  }

  @Test
  void runRecordsTheAttemptOnADownNode() {
    create(HOURLY);
    pass(HOUR);
    cluster.node("n2");
    cluster.state(node, Node.State.DOWN);
    pass(RescheduleDelay.BRIEF_OUTAGE);
    cluster.report(cluster.tasks(id).getLast().id(), TaskState.COMPLETE);
    cluster.settle();
    assertRuns(SUCCEEDED);
    assertEquals(2, runs().getFirst().getAttempts());
    assertTrue(runs().getFirst().getRetried(0).contains("on node n1: node down"));
  }

  @Test
  void globalRunCountsALateResultWhileOtherTasksRun() {
    cluster.node("n2");
    create(label(globalJob("job"), Schedule.LABEL, "@hourly"));
    pass(HOUR);
    cluster.state(node, Node.State.DOWN);
    pass(Duration.ofMinutes(5));
    cluster.state(node, Node.State.READY);
    cluster.settle();
    end(TaskState.COMPLETE);
    assertRuns(SUCCEEDED);
    assertEquals(2, runs().getFirst().getAttempts());
  }

  @Test
  void timeLimitStopsTheTaskAndKeepsItForItsLogs() {
    create(label(HOURLY, Schedule.TIME_LIMIT_LABEL, "10m"));
    pass(HOUR);
    pass(Duration.ofMinutes(10));
    assertRuns(FAILED);
    assertEquals(TaskState.SHUTDOWN, cluster.only(cluster.tasks()).state());
  }

  @Test
  void outageCatchesUpOnceAndOnlyWithinTheDeadline() {
    create(label(HOURLY, Schedule.DEADLINE_LABEL, "10m"));
    pass(Duration.ofMinutes(305));
    end(TaskState.COMPLETE);
    assertRuns(MISSED, SUCCEEDED);
    assertEquals(4, runs().getFirst().getTimes());
    pass(Duration.ofDays(4000).plusMinutes(6));
    assertRuns(MISSED, SUCCEEDED, MISSED);
    assertTrue(health().missedRun().isPresent());
  }

  private List<Long> scheduledMinutes(Instant start) {
    return runs().stream()
        .map(run -> Duration.between(start, Durations.toJava(run.getScheduledAt())).toMinutes())
        .toList();
  }

  @Test
  void queuedTimesRunInOrderAfterASlowRunAnUpdateAndAnOutage() {
    Instant start = cluster.now();
    create(QUEUED);
    pass(MINUTE);
    pass(MINUTE);
    assertEquals(Optional.empty(), health().missedRun());
    update(image(QUEUED, "other"));
    cluster.failOver();
    pass(MINUTE.multipliedBy(2));
    assertRuns(RUNNING);
    assertTrue(health().missedRun().orElseThrow().contains("still waits for run 1"));
    assertTrue(cluster.reconcileKey(new ScheduleKey(id)).wakeAt().isAfter(cluster.now()));

    end(TaskState.FAILED);
    IntStream.range(0, 3).forEach(_ -> end(TaskState.COMPLETE));
    assertRuns(FAILED, SUCCEEDED, SUCCEEDED, SUCCEEDED);
    assertEquals(List.of(1L, 2L, 3L, 4L), scheduledMinutes(start));
    assertEquals(Optional.empty(), health().missedRun());
  }

  @Test
  void queueMissesOnlyTheTimesBeyondItsDeadline() {
    Instant start = cluster.now();
    create(label(QUEUED, Schedule.DEADLINE_LABEL, "90s"));
    pass(MINUTE.multipliedBy(10));
    end(TaskState.COMPLETE);
    end(TaskState.COMPLETE);
    assertRuns(MISSED, SUCCEEDED, SUCCEEDED);
    assertEquals(8, runs().getFirst().getTimes());
    assertEquals(List.of(1L, 9L, 10L), scheduledMinutes(start));
  }

  @Test
  void timesThatAQueueHasMissedShowForAnHourDespiteLaterSuccesses() {
    missQueuedTimes();
    for (int minute = 0; minute < 59; minute++) {
      pass(MINUTE);
      end(TaskState.COMPLETE);
    }
    assertEquals(20, runs().size());
    assertTrue(health().missedRun().orElseThrow().startsWith("8 runs"));
    pass(MINUTE);
    assertEquals(Optional.empty(), health().missedRun());
  }

  @Test
  void successOfARequestedRunEndsTheReportOfMissedTimes() {
    missQueuedTimes();
    assertTrue(health().missedRun().isPresent());
    cluster.accept(run(""));
    cluster.run();
    end(TaskState.COMPLETE);
    assertEquals(Optional.empty(), health().missedRun());
  }

  private void missQueuedTimes() {
    create(label(QUEUED, Schedule.DEADLINE_LABEL, "90s"));
    pass(MINUTE.multipliedBy(10));
    end(TaskState.COMPLETE);
    end(TaskState.COMPLETE);
  }

  @Test
  void embeddedJobsFirstSkippedTimeShowsAfterAMinute() {
    cluster.runtimes(node, "report");
    create(
        with(
            HOURLY,
            spec ->
                spec.getTaskBuilder()
                    .getGenericBuilder()
                    .setKind("report")
                    .getPayloadBuilder()
                    .setTypeUrl("report")));
    pass(HOUR);
    pass(HOUR);
    assertRuns(RUNNING, SKIPPED);
    assertEquals(Optional.empty(), health().missedRun());
    pass(MINUTE.plusSeconds(1));
    assertTrue(health().missedRun().orElseThrow().contains("had not ended"));
  }

  @Test
  void nextRunWaitsForAnAtMostOneTaskOnADownNode() {
    create(label(label(QUEUED, Schedule.TIME_LIMIT_LABEL, "1m"), OnDisconnect.LABEL, "stop=5m"));
    pass(MINUTE);
    cluster.state(node, Node.State.DOWN);
    cluster.advanceTime(MINUTE.multipliedBy(5));
    assertRuns(FAILED, PENDING);
  }

  @Test
  void hangingRunFailsBeforeAQueuedTimeIsMissed() {
    Instant start = cluster.now();
    create(QUEUED);
    pass(MINUTE);
    pass(MINUTE.multipliedBy(30));
    assertRuns(RUNNING);
    pass(MINUTE);
    assertRuns(FAILED, RUNNING);
    assertEquals(List.of(1L, 2L), scheduledMinutes(start));
    assertTrue(health().failedRun().orElseThrow().contains("held up the next one"));
  }

  @Test
  void restoreQueuesNoTimeSinceTheBackup() {
    create(QUEUED);
    Snapshot backup = cluster.snapshot();
    pass(MINUTE.multipliedBy(3));
    cluster.restore(backup, new NodeId("m"));
    cluster.state(node, Node.State.READY);
    cluster.accept(Restoration.finish(List.of()));
    cluster.run();
    assertRuns(MISSED);
  }

  @Test
  void queueAndSecondsNeedFeatureLevel12() {
    cluster.cluster(11, 5);
    for (ServiceSpec spec : List.of(QUEUED, label(PLAIN, Schedule.LABEL, "*/5 * * * * *"))) {
      assertTrue(rejection(creation(spec)).contains("requires feature level 12"));
    }
  }

  private void supportRunIds() {
    var description = cluster.node(node).description().toBuilder();
    description.getEngineBuilder().addPlugins(TaskContext.INSTANCE_PLUGIN);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
  }

  private static ServiceSpec withRunId(ServiceSpec job) {
    return with(
        label(job, Schedule.LABEL, "@hourly"),
        spec -> spec.getTaskBuilder().getContainerBuilder().addEnv("RUN={{.Task.RunID}}"));
  }

  private List<String> runIds() {
    return cluster.liveTasks(id).stream()
        .map(task -> cluster.snapshot().table(StoredKinds.TASK_INSTANCES).find(task.id().value()))
        .map(instance -> instance.orElseThrow().info().getRunId())
        .sorted()
        .toList();
  }

  @Test
  void runIdsDependOnlyOnTheNameTheTimeAndTheCompletion() {
    supportRunIds();
    create(withRunId(job("job", 2, 2)));
    pass(HOUR.plusSeconds(7));
    assertEquals(List.of("job.1767229200.0", "job.1767229200.1"), runIds());
    end(TaskState.COMPLETE);

    cluster.accept(run("a"));
    cluster.run();
    assertTrue(runIds().getFirst().startsWith(id.value()), "a run on request has its own ID");
  }

  @Test
  void longNameIsHashedInRunIds() {
    supportRunIds();
    create(withRunId(job("a".repeat(63), 1, 1)));
    pass(HOUR);
    assertEquals(List.of(Sha256.hex("a".repeat(63)).substring(0, 25) + ".1767229200.0"), runIds());
  }

  @Test
  void runThatStartedBelowLevel12KeepsItsKindOfRunId() {
    cluster.cluster(11, 5);
    supportRunIds();
    create(withRunId(job("job", 2, 1)));
    pass(HOUR);
    String first = runIds().getFirst();
    cluster.cluster(12, 5);
    end(TaskState.FAILED);
    pass(MINUTE);
    assertEquals(List.of(first), runIds());
    end(TaskState.COMPLETE);
    assertEquals(List.of(first.replace(".0.", ".1.")), runIds());
    end(TaskState.COMPLETE);
    pass(HOUR);
    assertEquals(List.of("job.1767232800.0"), runIds());
  }

  @Test
  void suspendedJobRunsOnlyOnRequestAndDoesNotCatchUp() {
    create(label(HOURLY, Schedule.SUSPENDED_LABEL, "true"));
    pass(Duration.ofMinutes(130));
    assertEquals(cluster.accept(run("a")), cluster.accept(run("a")));
    cluster.run();
    end(TaskState.COMPLETE);
    update(HOURLY);
    assertRuns(SUCCEEDED);
  }

  @Test
  void globalJobRunsOnEachNodeButNotOnOneThatJoinsLater() {
    cluster.node("n2");
    create(
        label(
            restart(globalJob("job"), RestartCondition.NONE, Duration.ZERO),
            Schedule.LABEL,
            "@hourly"));
    pass(HOUR);
    end(TaskState.COMPLETE);
    cluster.node("n3");
    cluster.run();
    assertEquals(2, cluster.tasks().size());
    pass(HOUR);
    cluster.report(cluster.liveTasks(id).getFirst().id(), TaskState.FAILED);
    end(TaskState.COMPLETE);
    assertRuns(SUCCEEDED, FAILED);
  }

  @Test
  void rewindRepeatsNoTimeAndDoesNotStopTheSchedule() {
    create(HOURLY);
    pass(HOUR);
    end(TaskState.COMPLETE);
    Instant real = cluster.now().plusSeconds(600);
    pass(Duration.ofDays(365));
    end(TaskState.COMPLETE);
    pass(Duration.ofMinutes(50));
    cluster.node("n2");

    cluster.startFrom(TimeRewind.apply(cluster.snapshot(), real));
    cluster.run();

    assertRuns(SUCCEEDED, MISSED, SUCCEEDED);
    pass(Duration.ofMinutes(50));
    assertRuns(SUCCEEDED, MISSED, SUCCEEDED, RUNNING);
    assertEquals(cluster.now(), Durations.toJava(runs().getLast().getScheduledAt()));
  }

  @Test
  void restoreCancelsARunWhoseTaskHadNoNode() {
    cluster.availability(node, Availability.PAUSE);
    create(HOURLY);
    pass(HOUR);
    cluster.restore(cluster.snapshot(), new NodeId("m"));
    cluster.state(node, Node.State.READY);
    cluster.availability(node, Availability.ACTIVE);
    cluster.accept(Restoration.finish(List.of()));
    cluster.run();
    assertEquals(List.of(), cluster.liveTasks(id));
    assertRuns(FAILED);
  }

  @Test
  void restoreRunsNeitherALaterTimeNorTheRunInTheBackup() {
    create(HOURLY);
    pass(HOUR);
    Snapshot backup = cluster.snapshot();
    pass(HOUR);
    cluster.restore(backup, new NodeId("m"));
    cluster.state(node, Node.State.READY);
    cluster.report(cluster.only(cluster.tasks()).id(), TaskState.ORPHANED);
    assertTrue(rejection(run("")).contains("restore"));
    cluster.accept(Restoration.finish(List.of()));
    cluster.run();
    assertRuns(FAILED, MISSED);
    assertEquals(List.of(), cluster.liveTasks(id));
    pass(HOUR);
    assertEquals(1, cluster.liveTasks(id).size());
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0 0 30 2 *, a date that exists",
    ".time-zone, Mars/Base, a time zone",
    ".overlap, allow, replace or skip",
    ".deadline, 1s, at least 10s",
    ".time-limit, 5, with its unit",
    ".suspended, yes, true or false",
    ".timezone, UTC, is unknown"
  })
  void invalidLabelIsRejected(String suffix, String value, String expected) {
    String message = rejection(creation(label(HOURLY, Schedule.LABEL + suffix, value)));
    assertTrue(message.contains(expected) && message.contains(Schedule.LABEL + suffix), message);
  }

  @Test
  void scheduleNeedsAJob() {
    assertTrue(
        rejection(creation(label(replicated("web", 1), Schedule.LABEL, "@daily")))
            .contains("only a job"));
    assertTrue(
        rejection(creation(label(PLAIN, Schedule.OVERLAP_LABEL, "skip"))).contains("no schedule"));
    create(PLAIN);
    assertTrue(rejection(run("")).contains("not a scheduled job"));
  }

  @Test
  void globalRunDoesNotWaitForeverForADownNode() {
    cluster.node("n2");
    cluster.node("n3");
    create(label(globalJob("job"), Schedule.LABEL, "@hourly"));
    pass(HOUR);
    cluster.liveTasks(id).stream()
        .filter(task -> !task.node().equals(node))
        .forEach(task -> cluster.report(task.id(), TaskState.COMPLETE));
    cluster.state(node, Node.State.DOWN);
    cluster.advanceTime(Duration.ofMinutes(30));
    assertRuns(FAILED);
  }

  private void createAtThreeInBerlin() {
    create(
        label(
            label(PLAIN, Schedule.LABEL, "0 3 * * *"), Schedule.TIME_ZONE_LABEL, "Europe/Berlin"));
  }

  private void updateLeadersZones(int offsetHours) {
    leadersZones =
        (zone, now) ->
            ZoneTables.of(
                zone, "2999a", new TreeMap<>(Map.of(Long.MIN_VALUE, offsetHours * 3600)), now);
  }

  @ParameterizedTest
  @CsvSource({"0, 2026-01-02T03:00:00Z", "2, 2026-01-02T01:00:00Z"})
  void newerZoneRulesRepeatNoRunAndOutlastALeaderWithOlderRules(int offsetHours, Instant next) {
    createAtThreeInBerlin();
    pass(HOUR.multipliedBy(2));
    end(TaskState.COMPLETE);
    updateLeadersZones(offsetHours);
    pass(HOUR);
    leadersZones = TimeZones.BUNDLED;
    pass(HOUR);
    assertEquals(1, runs().size());
    assertEquals(next, JobRuns.next(service()).orElseThrow());
  }

  @Test
  void jobWithoutZoneOffsetsGetsThem() {
    createAtThreeInBerlin();
    var job = service().job().orElseThrow().toBuilder();
    job.getScheduleBuilder().clearZoneOffsets();
    cluster.apply(new Change.PutService(service().withJob(job.build())));
    assertFalse(JobRuns.of(service()).orElseThrow().hasZoneOffsets());
    cluster.run();
    assertTrue(JobRuns.of(service()).orElseThrow().hasZoneOffsets());
    pass(Duration.ofDays(181));
    assertEquals(Instant.parse("2026-07-01T01:00:00Z"), JobRuns.next(service()).orElseThrow());
  }
}
