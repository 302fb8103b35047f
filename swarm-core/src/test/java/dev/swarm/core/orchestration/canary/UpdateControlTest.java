package dev.swarm.core.orchestration.canary;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.orchestration.rebalance.Rebalancer;
import dev.swarm.core.orchestration.rebalance.ServiceRestarter;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.ServiceHealth;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Canary;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.UpdateActionRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class UpdateControlTest {
  private static final ServiceSpec V1 =
      label(image(replicated("web", 3), "v1"), CanaryPolicy.COUNT_LABEL, "1");
  private static final ServiceSpec V2 = image(V1, "v2");
  private static final List<String> SPLIT = List.of("v1", "v1", "v1", "v2");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private final NodeId b = cluster.node("b");
  private final ServiceId web;
  private final UpdateActionRequest request;
  private final Set<TaskId> original;

  UpdateControlTest() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    web = cluster.running(V1);
    request = UpdateActionRequest.newBuilder().setServiceId(web.value()).build();
    original = ids("v1");
  }

  @Test
  void canaryRunsBesideTheOldTasksAndReplacesOneWhenPromoted() {
    submit(V2);
    assertEquals(SPLIT, images());
    assertEquals(original, ids("v1"));
    assertTrue(progress().getAwaitsUser());
    assertEquals(UpdateState.PAUSED, status().getState(), "Docker's client stops waiting");
    assertFalse(ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst().isUpdatePaused());
    Task canary = canary();
    assertEquals("canary", cluster.apiTask(canary.id()).getReason());

    cluster.accept(UpdateControl.promote(request));
    cluster.accept(UpdateControl.promote(request)); // a retry
    pass(30);

    assertEquals(List.of("v2", "v2", "v2"), images());
    assertTrue(ids("v2").contains(canary.id()));
    assertEquals(UpdateState.COMPLETED, status().getState());
    assertRejected("it has no canaries", UpdateControl.promote(request));
  }

  @Test
  void rollbackAfterScalingAndASecondUpdateRemovesOnlyTheCanaries() {
    submit(V2);
    submit(replicas(V2, 5));
    assertEquals(List.of("v1", "v1", "v1", "v1", "v1", "v2"), images());
    submit(replicas(image(V1, "v3"), 5));
    assertEquals(List.of("v1", "v1", "v1", "v1", "v1", "v3"), images());
    Set<TaskId> old = ids("v1");

    cluster.accept(
        ServiceControl.update(
            change(V2).setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build()));
    pass(30);

    assertEquals(5, images().size());
    assertEquals(old, ids("v1"));
    assertTrue(old.containsAll(original));
    assertEquals(UpdateState.ROLLBACK_COMPLETED, status().getState());
  }

  @Test
  void progressOmitsTheStoppedTasksOfAnEarlierRolloutOfTheSameSpec() {
    submit(V2);
    cluster.accept(UpdateControl.promote(request));
    pass(30);

    submit(V1);

    assertEquals(List.of("v1", "v2", "v2", "v2"), images());
    assertEquals(
        List.of("RUNNING"),
        progress().getReplicasList().stream().map(each -> each.getState().name()).toList());
    assertEquals(List.of(), progress().getObstaclesList());
  }

  @Test
  void abortingCanariesLeavesAnUnfinishedUpdatePaused() {
    cluster.accept(ServiceControl.update(change(label(V2, CanaryPolicy.COUNT_LABEL, "0")).build()));
    cluster.accept(UpdateControl.pause(request));
    submit(image(V1, "v3"));
    assertEquals(List.of("v1", "v1", "v1", "v3"), images());

    cluster.accept(rollback());
    pass(30);

    assertEquals(List.of("v1", "v1", "v1"), images());
    assertEquals(original, ids("v1"));
    cluster.accept(UpdateControl.resume(request));
    pass(30);
    assertEquals(List.of("v2", "v2", "v2"), images());
  }

  @Test
  void secondRollbackDoesNotRollOutTheAbortedVersion() {
    submit(V2);
    cluster.accept(rollback());
    pass(30);
    assertRejected("does not have a previous spec", rollback());
  }

  @Test
  void canaryThatAHostShutdownStoppedIsReplacedWithoutARestartPolicy() {
    ServiceSpec.Builder once = V2.toBuilder();
    once.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
    submit(once.build());
    cluster.apply(
        Change.AdvanceTask.report(
            canary().id(),
            TaskStatus.of(TaskState.FAILED, cluster.now(), "stopped")
                .withErr(Interruption.HOST_SHUTDOWN.error())));
    pass(30);

    cluster.accept(UpdateControl.promote(request));
    pass(30);
    assertEquals(List.of("v2", "v2", "v2"), images());
  }

  private Decision<?> rollback() {
    return ServiceControl.update(
        change(V2).setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build());
  }

  @Test
  void failuresDrainsRestartsAndElectionsKeepTheSplit() {
    submit(V2);
    List<Runnable> events =
        List.of(
            () -> cluster.report(Collections.min(ids("v1")), TaskState.FAILED),
            () -> cluster.availability(a, Availability.DRAIN),
            () -> cluster.availability(a, Availability.ACTIVE),
            () ->
                cluster.accept(
                    Rebalancer.plan(
                        cluster.snapshot(), RebalanceRequest.getDefaultInstance(), cluster.now())),
            () ->
                cluster.accept(
                    ServiceRestarter.restart(
                        RestartServiceRequest.newBuilder().setServiceId(web.value()).build())),
            cluster::failOver,
            () ->
                cluster.apply(
                    Change.AdvanceTask.report(
                        canary().id(),
                        TaskStatus.of(TaskState.FAILED, cluster.now(), "")
                            .withErr(Interruption.HOST_SHUTDOWN.error()))),
            () -> cluster.state(canary().node(), Node.State.DOWN),
            () -> submit(V2));
    for (Runnable event : events) {
      event.run();
      pass(60);
      assertEquals(SPLIT, images(), "after event " + events.indexOf(event));
      assertEquals(Canary.Phase.WAITING, status().getCanary().getPhase());
    }
    cluster.accept(UpdateControl.promote(request));
  }

  @Test
  void newConstraintAppliesToOldTasksOnlyAfterPromotion() {
    submit(constraint(V2, "node.id==" + b.value()));
    assertEquals(original, ids("v1"));
    cluster.availability(b, Availability.DRAIN);
    pass(600);
    assertEquals(3, cluster.liveTasks(web).stream().filter(task -> task.node().equals(a)).count());
    assertRejected("canary web.4 is not running", UpdateControl.promote(request));
  }

  @Test
  void scalingToZeroAndBackDoesNotPromote() {
    submit(V2);
    submit(replicas(V2, 0));
    assertEquals(List.of(), images());
    submit(V2);
    assertEquals(SPLIT, images());
  }

  @Test
  void updateToTheOldVersionOrWithoutTheLabelEndsTheCanaries() {
    submit(V2);
    submit(V1);
    assertEquals(3, images().size());
    assertEquals(original, ids("v1"));

    submit(V2);
    submit(label(image(V1, "v3"), CanaryPolicy.COUNT_LABEL, "0"));
    assertEquals(List.of("v3", "v3", "v3"), images());
    assertEquals(Optional.of(V1), cluster.service(web).previous());
  }

  @Test
  void timerPromotesUnlessAUserPausedTheUpdate() {
    submit(label(V2, CanaryPolicy.PROMOTE_LABEL, "2m"));
    assertEquals(SPLIT, images());
    assertTrue(progress().getHeld() && !progress().getAwaitsUser());
    cluster.accept(UpdateControl.pause(request));
    pass(200);
    assertEquals(SPLIT, images());
    cluster.accept(UpdateControl.resume(request));
    pass(30);
    assertEquals(List.of("v2", "v2", "v2"), images());
  }

  @Test
  void failedCanaryPausesTheUpdateAndResumeTriesAgain() {
    submit(
        restart(label(V2, CanaryPolicy.PROMOTE_LABEL, "2m"), RestartCondition.NONE, Duration.ZERO));
    cluster.report(canary().id(), TaskState.FAILED);
    pass(200);
    assertEquals(original, ids("v1"));
    assertEquals(Progress.State.FAILED, progress().getProgress().getState());
    assertTrue(ServiceHealth.of(cluster.snapshot(), cluster.now()).getFirst().isUpdatePaused());

    cluster.accept(UpdateControl.resume(request));
    pass(30);
    assertEquals(SPLIT, images());
  }

  @Test
  void failedCanaryRollsBackAndNamesTheCause() {
    submit(update(V2, config -> config.setFailureAction(FailureAction.ROLLBACK)));
    cluster.report(canary().id(), TaskState.FAILED);
    pass(30);
    assertEquals(3, images().size());
    assertEquals(original, ids("v1"));
    assertTrue(
        progress().getProgress().getMessage().contains("was rolled back: canary web.4 on node"));
  }

  @Test
  void canaryWithAHostPortWaitsForAFreeNode() {
    submit(label(port(replicas(V1, 2), 80), CanaryPolicy.COUNT_LABEL, "0"));
    Set<TaskId> old = ids("v1");
    submit(port(replicas(V2, 2), 80));
    assertEquals(TaskState.PENDING, canary().state());
    cluster.node("c");
    pass(30);
    assertEquals(TaskState.RUNNING, canary().state());
    assertEquals(old, ids("v1"));
  }

  @Test
  void pausedRollingUpdateStaysPausedThroughScalingUntilResumed() {
    assertRejected("no update is in progress", UpdateControl.pause(request));
    ServiceSpec slow =
        update(
            label(V2, CanaryPolicy.COUNT_LABEL, "0"),
            config -> config.setParallelism(1).setDelay(Durations.toWire(Duration.ofMinutes(1))));
    submit(slow);
    cluster.accept(UpdateControl.pause(request));
    submit(replicas(slow, 4));
    pass(200);
    assertEquals(List.of("v1", "v1", "v2", "v2"), images());
    assertTrue(progress().getAwaitsUser());

    cluster.accept(UpdateControl.resume(request));
    pass(200);
    assertEquals(List.of("v2", "v2", "v2", "v2"), images());
    assertRejected("no update is paused", UpdateControl.resume(request));
  }

  @Test
  void unsuitableRequestsAreRejected() {
    assertRejected("local volume data", ServiceControl.update(change(volume(V2, "data")).build()));
    ServiceSpec.Builder numbered = V2.toBuilder();
    numbered.getTaskBuilder().getContainerBuilder().setHostname("db-{{.Task.Slot}}");
    assertRejected("per replica", ServiceControl.update(change(numbered.build()).build()));
    assertRejected("cannot change its ports", ServiceControl.update(change(port(V2, 80)).build()));
    assertRejected(
        "from 0 to 999",
        ServiceControl.update(change(label(V2, CanaryPolicy.COUNT_LABEL, "-1")).build()));
    assertRejected(
        "must be never, or",
        ServiceControl.update(change(label(V2, CanaryPolicy.PROMOTE_LABEL, "soon")).build()));
    for (ServiceSpec spec : List.of(global("other"), job("other", 1, 1))) {
      assertRejected("mode replicated", create(spec));
    }
    submit(V2);
    assertRejected("swarm service promote web", UpdateControl.resume(request));
  }

  private static Decision<?> create(ServiceSpec spec) {
    return ServiceControl.create(
        CreateServiceRequest.newBuilder()
            .setSpec(label(spec, CanaryPolicy.COUNT_LABEL, "1"))
            .build());
  }

  private UpdateServiceRequest.Builder change(ServiceSpec spec) {
    return UpdateServiceRequest.newBuilder()
        .setServiceId(web.value())
        .setServiceVersion(ToWire.version(cluster.service(web).meta().version()))
        .setSpec(spec);
  }

  private void submit(ServiceSpec spec) {
    cluster.accept(ServiceControl.update(change(spec).build()));
    pass(30);
  }

  private void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      cluster.run();
      cluster.advanceTime(Duration.ofSeconds(1));
    }
  }

  private void assertRejected(String part, Decision<?> decision) {
    Verdict<?> verdict =
        decision.decide(
            cluster.snapshot(),
            new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id"));
    assertTrue(
        verdict instanceof Verdict.Rejected<?> rejected
            && rejected.rejection().message().contains(part),
        verdict::toString);
  }

  private UpdateStatus status() {
    return UpdateRules.status(cluster.service(web));
  }

  private ServiceProgress progress() {
    return ServiceConvergence.of(
            cluster.snapshot(),
            ServiceProgressRequest.newBuilder().setServiceId(web.value()).build(),
            cluster.now())
        .orElseThrow();
  }

  private Task canary() {
    return cluster.only(cluster.liveTasks(web, cluster.service(web).canaries().getFirst()));
  }

  private List<String> images() {
    return cluster.liveTasks(web).stream().map(UpdateControlTest::imageOf).sorted().toList();
  }

  private Set<TaskId> ids(String image) {
    return cluster.liveTasks(web).stream()
        .filter(task -> imageOf(task).equals(image))
        .map(Task::id)
        .collect(Collectors.toSet());
  }

  private static String imageOf(Task task) {
    return task.template().spec().getContainer().getImage();
  }
}
