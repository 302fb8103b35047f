package dev.swarm.core.loop.whatif;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.MountWarnings;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Effect;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.VolumeLeft;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhatIfTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private Map<NodeId, Boolean> managers = Map.of();

  @BeforeEach
  void initialize() {
    cluster.cluster(FeatureLevel.known(), 5);
  }

  private static WhatIfRequest.Builder request() {
    return WhatIfRequest.newBuilder();
  }

  private Prediction predict(WhatIfRequest.Builder request) throws RejectedException {
    return WhatIf.predict(cluster.backlog(), request.build(), managers, cluster.now(), () -> false);
  }

  private String rejection(WhatIfRequest.Builder request) {
    return assertThrows(RejectedException.class, () -> predict(request)).rejection().message();
  }

  private static List<String> changes(Prediction prediction) {
    return prediction.getChangesList().stream()
        .map(c -> "%s %s %s>%s".formatted(c.getKind(), c.getTask(), c.getFromNode(), c.getToNode()))
        .toList();
  }

  private static List<String> pending(Prediction prediction) {
    return prediction.getPendingList().stream()
        .map(task -> task.getTask() + ": " + task.getReason())
        .toList();
  }

  @Test
  void drainMovesReplicasStopsGlobalTasksAndLeavesVolumes() {
    cluster.running(volume(replicated("db", 1), "data"));
    cluster.running(global("agent"));
    cluster.node("b");
    cluster.run();

    Prediction prediction =
        WhatIf.drain(
            cluster.backlog(),
            DrainNodeRequest.newBuilder().setNodeId(a.value()).setLeaveVolumes(true).build(),
            cluster.now(),
            () -> false);

    assertEquals(List.of("STOP agent.a a>", "MOVE db.1 a>b"), changes(prediction));
    assertEquals(
        List.of(
            VolumeLeft.newBuilder()
                .setService("db")
                .setTask("db.1")
                .setNode("a")
                .addVolumes("data")
                .build()),
        prediction.getVolumesLeftList());
    assertTrue(prediction.getFits());
  }

  @Test
  void drainHasTheDefaultsAndOptionsOfARealDrain() throws RejectedException {
    Daemons.install(cluster, a);
    cluster.running(volume(replicated("db", 1), "data"));
    String refusal = predict(request().addDrain("a")).getErrors(0).getMessage();
    assertTrue(refusal.contains("--allow-pending"), refusal);

    Daemons.install(cluster, cluster.node("b"));
    Prediction moved = predict(request().addDrain("a"));
    assertTrue(moved.getFits());
    assertEquals(List.of(), moved.getVolumesLeftList());
    assertEquals("volume data moves from a to b", moved.getEffects(0).getText());

    var leave = DrainNodeRequest.newBuilder().setLeaveVolumes(true);
    Prediction left = predict(request().addDrain("a").setDrainOptions(leave));
    assertEquals(Effect.Kind.DATA_LEFT_BEHIND, left.getEffects(0).getKind());
  }

  @Test
  void lostTaskThatFitsNowhereHasTheSchedulersReason() throws RejectedException {
    cluster.running(cpus(replicated("big", 1), 3));
    cluster.node("b");
    cluster.running(cpus(replicated("other", 1), 3));

    Prediction prediction = predict(request().addLose("a"));

    assertFalse(prediction.getFits());
    assertEquals(List.of(), changes(prediction));
    assertEquals(1, prediction.getPendingCount());
    assertTrue(
        pending(prediction)
            .getFirst()
            .matches("big.1: no suitable node .*insufficient resources.*"),
        pending(prediction)::toString);
  }

  @Test
  void jobOnALostNodeMoves() throws RejectedException {
    cluster.job(job("batch", 1, 1));
    cluster.run();
    cluster.node("b");
    assertEquals(List.of("MOVE batch.1 a>b"), changes(predict(request().addLose("a"))));
  }

  @Test
  void rescheduleDelayIsAwaitedUnlessItIsNever() throws RejectedException {
    cluster.running(label(replicated("later", 1), RescheduleDelay.LABEL, "2h"));
    cluster.running(label(replicated("never", 1), RescheduleDelay.LABEL, "never"));
    cluster.node("b");

    Prediction prediction = predict(request().addLose("a"));

    assertEquals(List.of("MOVE later.1 a>b"), changes(prediction));
    assertEquals(
        List.of("never.1: waiting for node a to return (--reschedule-after)"), pending(prediction));
  }

  @Test
  void taskThatIsPendingAnywayCountsOnlyIfItsServiceIsNamed() throws RejectedException {
    cluster.running(constraint(replicated("stuck", 1), "node.labels.gpu==yes"));
    cluster.running(replicated("web", 1));

    Prediction unrelated = predict(request().putScale("web", 2));
    assertTrue(unrelated.getFits());
    assertEquals(List.of("START web.2 >a"), changes(unrelated));
    assertEquals(
        List.of(true),
        unrelated.getPendingList().stream().map(PendingTask::getAlreadyPending).toList());

    assertFalse(predict(request().putScale("stuck", 1)).getFits());
  }

  @Test
  void unrelatedPendingServicesAreCountedBeyondTheLimit() throws RejectedException {
    for (int i = 0; i < WhatIf.UNRELATED_SERVICES_MAX + 3; i++) {
      cluster.running(constraint(volume(replicated("s" + i, 1), "v" + i), "node.labels.gpu==yes"));
    }
    cluster.running(volume(replicated("zdb", 1), "data"));
    cluster.node("b");

    Prediction prediction = predict(request().addLose("a"));

    assertEquals(3, prediction.getUnlistedPendingServices());
    assertEquals(WhatIf.UNRELATED_SERVICES_MAX + 1, prediction.getPendingCount());
    assertEquals("zdb.1", prediction.getPendingList().getLast().getTask());
    assertEquals("zdb", prediction.getVolumesLeft(0).getService());
    assertFalse(prediction.getFits());
  }

  @Test
  void workInProgressUsesCapacityButIsNotListed() throws RejectedException {
    cluster.running(cpus(replicated("web", 1), 1));
    cluster.service(cpus(replicated("new", 3), 1));
    cluster.settle();

    Prediction prediction = predict(request().putScale("web", 2));

    assertEquals(List.of("START web.2 >"), changes(prediction));
    assertFalse(prediction.getFits());
  }

  @Test
  void pendingTaskThatTheLeaderIsAboutToStartUsesCapacity() throws RejectedException {
    cluster.running(cpus(replicated("web", 1), 1));
    cluster.running(constraint(cpus(replicated("big", 3), 1), "node.labels.gpu==yes"));
    assertTrue(predict(request().putScale("web", 2)).getFits());

    cluster.label(a, "gpu", "yes");

    assertEquals(List.of("START web.2 >"), changes(predict(request().putScale("web", 2))));
  }

  @Test
  void newLeaderChecksEveryPendingTask() throws RejectedException {
    cluster.running(replicated("web", 1));
    cluster.running(constraint(replicated("stuck", 1), "node.labels.gpu==yes"));
    cluster.label(a, "gpu", "yes");
    cluster.failOver();

    assertEquals(List.of(), pending(predict(request().putScale("web", 2))));
  }

  @Test
  void pendingTaskTakesTheCapacityThatTheRequestFrees() throws RejectedException {
    cluster.running(cpus(replicated("web", 4), 1));
    cluster.running(cpus(replicated("waiting", 1), 1));

    Prediction prediction = predict(request().putScale("web", 3));

    assertEquals(List.of("STOP web.4 a>"), changes(prediction));
    assertEquals(List.of(), pending(prediction));
  }

  @Test
  void updateWithLongDelaysRestartsEveryReplica() throws RejectedException {
    ServiceSpec web =
        update(
            replicated("web", 20),
            policy -> policy.setParallelism(2).setDelay(Durations.toWire(Duration.ofHours(1))));
    cluster.running(web);

    Prediction prediction = predict(request().addServices(image(web, "two")));

    assertEquals(20, changes(prediction).stream().filter(c -> c.startsWith("RESTART")).count());
    assertTrue(prediction.getFits());
  }

  @Test
  void lostQuorumReschedulesNothing() throws RejectedException {
    cluster.running(replicated("web", 1));
    managers = Map.of(a, true, cluster.node("b"), true, cluster.node("c"), false);

    Prediction prediction = predict(request().addLose("a"));

    assertFalse(prediction.getFits() || prediction.getQuorum().getSurvives());
    assertEquals(1, prediction.getQuorum().getReachable());
    assertEquals(List.of(), changes(prediction));
    assertEquals(
        List.of("web.1: without a quorum, the managers cannot schedule tasks"),
        pending(prediction));
    assertTrue(predict(request().addDrain("a")).getFits());
    assertTrue(predict(request().addLose("c")).getFits());
  }

  @Test
  void loseAnyReportsEachNodeAndFitsOnlyIfAllDo() throws RejectedException {
    cluster.node("b");
    cluster.running(constraint(replicated("pinned", 1), "node.hostname==b"));

    Prediction prediction = predict(request().setLoseAny(true));

    assertFalse(prediction.getFits());
    assertEquals(
        List.of("a true", "b false"),
        prediction.getLossesList().stream()
            .map(loss -> loss.getNode() + " " + loss.getPrediction().getFits())
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"5m", "never"})
  void lostVolumeDoesNotFitWhetherTheTaskMovesOrWaits(String delay) throws RejectedException {
    cluster.running(label(volume(replicated("db", 1), "data"), RescheduleDelay.LABEL, delay));
    cluster.node("b");

    Prediction lost = predict(request().addLose("a"));
    assertFalse(lost.getFits());
    assertTrue(lost.getVolumesLeft(0).getLost());
    assertEquals(delay.equals("never") ? 1 : 0, lost.getPendingCount());

    Prediction any = predict(request().setLoseAny(true));
    assertFalse(any.getFits());
    assertEquals(lost.getVolumesLeftList(), any.getLosses(0).getPrediction().getVolumesLeftList());
    assertTrue(any.getLosses(1).getPrediction().getFits());
  }

  @Test
  void moveAwayFromBindMountFitsWithOneWarning() throws RejectedException {
    cluster.node("b");
    ServiceSpec files = bind(replicated("files", 2), "/srv");
    cluster.running(files);

    for (WhatIfRequest.Builder request :
        List.of(request().addDrain("a"), request().setLoseAny(true))) {
      Prediction prediction = predict(request);
      assertTrue(prediction.getFits());
      assertEquals(
          List.of(MountWarnings.ofMove(files).orElseThrow()), prediction.getWarningsList());
    }
    assertEquals(List.of(), predict(request().putScale("files", 3)).getWarningsList());
  }

  @Test
  void invalidRequestIsRejected() {
    cluster.running(global("agent"));

    assertEquals("node x not found", rejection(request().addLose("x")));
    assertEquals("the id of the node is missing", rejection(request().addDrain("")));
    assertEquals("service x not found", rejection(request().putScale("x", 1)));
    assertTrue(rejection(request().putScale("agent", 1)).contains("global service"));
    assertTrue(rejection(request()).contains("empty"));
  }

  @Test
  void workLimitMakesThePredictionIncompleteAndEmpty() throws RejectedException {
    cluster.running(replicated("web", 1));

    Prediction prediction = predict(request().putScale("web", 1_000_000));

    assertEquals("the change affects too many tasks to simulate", prediction.getIncompleteReason());
    assertFalse(prediction.getFits());
    assertEquals(List.of(), pending(prediction));
  }

  @Test
  void timeLimitMakesThePredictionIncomplete() throws RejectedException {
    cluster.running(replicated("web", 1));

    Prediction prediction =
        WhatIf.predict(
            cluster.backlog(),
            request().putScale("web", 2).setLoseAny(true).build(),
            managers,
            cluster.now(),
            () -> true);

    assertTrue(prediction.getIncomplete());
    assertFalse(prediction.getFits());
    assertEquals(
        "the simulation reached its time limit after 0 of 1 nodes",
        prediction.getIncompleteReason());
  }
}
