package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.HealthReport;
import dev.swarm.core.health.HealthReport.Status;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceHealthTest {
  private static final ServiceSpec WEB = ServiceSpecFixtures.replicated("web", 1);

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId node = clusterFixture.node("a");

  private HealthReport report() {
    return HealthRules.judge(facts());
  }

  private HealthFacts facts() {
    var trial = new ManagerHealth.Trial(Duration.ZERO, "");
    var answer = new ManagerHealth.Answer(trial, trial, ManagerHealth.Disk.NONE);
    var manager = new ManagerHealth("m", "m", "m:2377", true, Optional.of(answer), "");
    return HealthFacts.of(
        clusterFixture.now(),
        clusterFixture.snapshot(),
        List.of(manager),
        List.of(),
        List.of(),
        true);
  }

  private ServiceHealth health() {
    return facts().services().getFirst();
  }

  private void assertHealthy() {
    assertEquals(List.of(), report().problems());
  }

  private void assertOnlyProblem(String... phrases) {
    HealthReport report = report();
    assertEquals(Status.DEGRADED, report.status());
    assertEquals(1, report.problems().size(), report.problems()::toString);
    for (String phrase : phrases) {
      assertTrue(report.problems().getFirst().contains(phrase), report.problems()::toString);
    }
  }

  private ServiceId start(ServiceSpec spec) {
    ServiceId service = clusterFixture.service(spec);
    clusterFixture.run();
    return service;
  }

  private void end(ServiceId service, TaskState state, String error) {
    Task task = clusterFixture.liveTasks(service).getLast();
    clusterFixture.apply(
        Change.AdvanceTask.report(
            task.id(), TaskStatus.of(state, clusterFixture.now(), "").withErr(error)));
    clusterFixture.settle();
  }

  private void restartAfter(ServiceId service, Duration run, TaskState state, String error) {
    clusterFixture.advanceTime(run);
    end(service, state, error);
    do {
      clusterFixture.advanceTime(Duration.ofSeconds(1));
      clusterFixture.run();
    } while (clusterFixture.liveTasks(service).getLast().state() != TaskState.RUNNING);
  }

  @Test
  void serviceIsReportedBelowReplicasIfATaskHasNotStartedForAMinute() {
    ServiceId web = clusterFixture.service(ServiceSpecFixtures.replicas(WEB, 3));
    clusterFixture.settle();
    clusterFixture.report(clusterFixture.liveTasks(web).getFirst().id(), TaskState.RUNNING);
    clusterFixture.advanceTime(Duration.ofSeconds(59));
    assertHealthy();
    clusterFixture.advanceTime(Duration.ofSeconds(1));
    assertOnlyProblem(
        "service web stays below its desired replica count, with 1 of 3 tasks running (the task is"
            + " assigned)",
        "swarm service ps --no-trunc web");
    clusterFixture.run();
    assertHealthy();
  }

  @Test
  void dayOldServiceStaysHealthyRightAfterScalingUp() {
    ServiceId web = start(WEB);
    clusterFixture.advanceTime(Duration.ofDays(1));
    clusterFixture.update(web, ServiceSpecFixtures.replicas(WEB, 2));
    clusterFixture.settle();
    assertEquals(List.of(1, 2), List.of(health().running(), health().desired()));
    assertHealthy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedTaskThatIsNotRestartedIsReportedImmediately(boolean global) {
    ServiceSpec spec = global ? ServiceSpecFixtures.global("web") : WEB;
    ServiceId web = start(ServiceSpecFixtures.restart(spec, RestartCondition.NONE, Duration.ZERO));
    end(web, TaskState.FAILED, "out of memory");
    assertOnlyProblem("0 of 1 tasks running (out of memory)", "swarm service update --force web");
  }

  @Test
  void oneShotServiceThatCompletedIsHealthy() {
    ServiceId web =
        start(ServiceSpecFixtures.restart(WEB, RestartCondition.ON_FAILURE, Duration.ZERO));
    end(web, TaskState.COMPLETE, "");
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertHealthy();
  }

  @Test
  void periodicTaskIsHealthyDuringItsRestartDelay() {
    ServiceId web =
        start(ServiceSpecFixtures.restart(WEB, RestartCondition.ANY, Duration.ofMinutes(2)));
    for (int i = 0; i < 3; i++) {
      restartAfter(web, Duration.ofSeconds(1), TaskState.COMPLETE, "");
    }
    end(web, TaskState.COMPLETE, "");
    clusterFixture.advanceTime(Duration.ofSeconds(110));
    assertHealthy();
  }

  @Test
  void completedJobIsHealthy() {
    ServiceId job = clusterFixture.job(ServiceSpecFixtures.job("migrate", 1, 1));
    clusterFixture.run();
    end(job, TaskState.COMPLETE, "");
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertHealthy();
  }

  @Test
  void unschedulableTaskIsReportedOnceAndServiceCountsAsBelowReplicas() {
    start(ServiceSpecFixtures.constraint(WEB, "node.labels.disk==ssd"));
    clusterFixture.advanceTime(Duration.ofMinutes(5));
    assertOnlyProblem("1 task is pending");
    assertTrue(health().isBelowReplicas());
  }

  @Test
  void taskOnADownNodeDoesNotCountAsRunning() {
    start(WEB);
    clusterFixture.state(node, Node.State.DOWN);
    assertEquals(0, health().running());
  }

  private void loseNodeOf(ServiceSpec spec) {
    start(spec);
    clusterFixture.node("b");
    clusterFixture.state(node, Node.State.DOWN);
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofMinutes(2));
  }

  @Test
  void taskWithAVolumeOnADownNodeReportsTheTimeUntilRescheduling() {
    clusterFixture.rescheduleAfter("5m");
    loseNodeOf(
        ServiceSpecFixtures.with(
            WEB,
            spec ->
                spec.getTaskBuilder()
                    .getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource("data")
                    .setTarget("/data")));
    assertOnlyProblem(
        "service web: 1 task waits for node a for another 3 minutes", "--leave-volumes a");
    assertTrue(health().isBelowReplicas());
  }

  @Test
  void taskThatIsNeverRescheduledShowsAnIndefiniteWait() {
    loseNodeOf(
        ServiceSpecFixtures.with(
            WEB, spec -> spec.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, "never")));
    assertOnlyProblem("1 task waits for node a indefinitely");
  }

  @Test
  void lostQuorumReportsThatAtMostOneTasksStop() {
    start(WEB);
    String withoutSuchTasks = problemWithoutQuorum();
    assertTrue(withoutSuchTasks.startsWith("running tasks continue, but"), withoutSuchTasks);

    start(
        ServiceSpecFixtures.with(
            ServiceSpecFixtures.replicated("db", 1),
            spec -> spec.getAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "stop=30s")));
    String withSuchTasks = problemWithoutQuorum();
    assertTrue(
        withSuchTasks.startsWith("workloads and other at-most-one tasks stop"), withSuchTasks);
  }

  private String problemWithoutQuorum() {
    var lost = new ManagerHealth("m", "m", "m:2377", false, Optional.empty(), "refused");
    HealthFacts facts =
        HealthFacts.of(
            clusterFixture.now(),
            clusterFixture.snapshot(),
            List.of(lost),
            List.of(),
            List.of(),
            false);
    var diagnosis = HealthRules.diagnose(facts, clusterFixture.snapshot(), Optional.empty());
    return diagnosis.report().problems().getFirst();
  }

  @Test
  void globalServiceIsHealthyWithoutItsTaskOnADownNode() {
    loseNodeOf(ServiceSpecFixtures.global("web"));
    clusterFixture.run();
    assertEquals(List.of(1, 1), List.of(health().running(), health().desired()));
    assertHealthy();
  }

  @Test
  void taskConstrainedToADownNodeReportsThatNoOtherNodeIsSuitable() {
    loseNodeOf(ServiceSpecFixtures.constraint(WEB, "node.id==a"));
    assertOnlyProblem("1 task waits for node a because no other node is suitable");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5})
  void thirdConsecutiveFailureIsACrashLoopUntilATaskKeepsRunning(long historyLimit) {
    clusterFixture.historyLimit(historyLimit);
    ServiceId web = start(WEB);
    restartAfter(web, Duration.ofSeconds(1), TaskState.FAILED, "non-zero exit (1)");
    restartAfter(web, Duration.ofSeconds(1), TaskState.FAILED, "non-zero exit (1)");
    assertHealthy();
    restartAfter(web, Duration.ofSeconds(1), TaskState.FAILED, "non-zero exit (1)");
    assertOnlyProblem("service web is in a crash loop", "swarm service logs web");
    clusterFixture.advanceTime(Duration.ofSeconds(40));
    assertHealthy();
  }

  @Test
  void taskThatCrashesEveryTwoMinutesIsACrashLoop() {
    ServiceId web = start(WEB);
    for (int i = 0; i < 3; i++) {
      restartAfter(web, Duration.ofMinutes(2), TaskState.FAILED, "non-zero exit (137)");
    }
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    assertOnlyProblem("crash loop, with 1 of 1 tasks running (non-zero exit (137))");
    clusterFixture.advanceTime(Duration.ofMinutes(4));
    assertHealthy();
  }

  @Test
  void taskThatKeepsExitingWithStatusZeroIsACrashLoop() {
    ServiceId web = start(WEB);
    for (int i = 0; i < 3; i++) {
      restartAfter(web, Duration.ofSeconds(1), TaskState.COMPLETE, "");
    }
    assertOnlyProblem("crash loop", "the task exited with status 0");
  }

  @Test
  void updatingTheImageClearsTheCrashLoopStatus() {
    ServiceId web = start(WEB);
    for (int i = 0; i < 3; i++) {
      restartAfter(web, Duration.ofSeconds(1), TaskState.FAILED, "non-zero exit (1)");
    }
    clusterFixture.update(web, ServiceSpecFixtures.image(WEB, "fixed"));
    clusterFixture.run();
    assertFalse(health().isCrashLooping());
  }

  @Test
  void pausedUpdateIsReportedUntilTheNextUpdate() {
    ServiceId web = start(WEB);
    clusterFixture.update(web, ServiceSpecFixtures.image(WEB, "broken"));
    clusterFixture.run();
    end(web, TaskState.FAILED, "non-zero exit (1)");
    assertOnlyProblem("service web: update paused due to failure", "swarm service rollback web");
    clusterFixture.update(web, ServiceSpecFixtures.image(WEB, "fixed"));
    clusterFixture.run();
    assertHealthy();
  }

  @Test
  void taskThatDoesNotStopIsNamedWithItsNode() {
    ServiceId web = start(WEB);
    Task old = clusterFixture.liveTasks(web).getFirst();
    ServiceSpec.Builder restarted = WEB.toBuilder();
    restarted.getTaskBuilder().setForceUpdate(1);
    clusterFixture.update(web, restarted.build());
    clusterFixture.settle();
    clusterFixture.tasks(web).stream()
        .filter(Task::isHeld)
        .forEach(next -> clusterFixture.report(next.id(), TaskState.READY));
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofSeconds(40));
    assertHealthy();

    clusterFixture.advanceTime(Duration.ofMinutes(5));

    String name = clusterFixture.snapshot().nodeName(node);
    assertOnlyProblem("service web: task " + old.id() + " on node " + name + " did not stop");
    var request = ServiceProgressRequest.newBuilder().setServiceId(web.value()).build();
    var progress =
        ServiceConvergence.of(clusterFixture.snapshot(), request, clusterFixture.now())
            .orElseThrow();
    assertTrue(progress.getBlocked());
    assertTrue(
        progress.getProgress().getMessage().contains(name + ": the previous task " + old.id()));
    clusterFixture.run();
    assertHealthy();
  }
}
