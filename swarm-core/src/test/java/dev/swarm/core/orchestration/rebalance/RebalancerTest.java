package dev.swarm.core.orchestration.rebalance;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class RebalancerTest {
  private static final ServiceSpec START_FIRST =
      update(replicated("web", 4), u -> u.setParallelism(1).setOrder(UpdateOrder.START_FIRST));
  private static final ServiceSpec AUTOMATIC = label(START_FIRST, AutoRebalance.LABEL, "5m");

  private final ClusterFixture cluster = new ClusterFixture();
  private final MoveFixture moves = new MoveFixture(cluster);
  private final NodeId a = cluster.node("a");

  private static List<String> skipped(MovePlan plan) {
    return plan.getSkippedList().stream().map(s -> s.getService() + ": " + s.getReason()).toList();
  }

  private void pass(Duration time) {
    for (long seconds = 0; seconds < time.toSeconds(); seconds += 10) {
      cluster.advanceTime(Duration.ofSeconds(10));
      cluster.run();
    }
  }

  @Test
  void dryRunListsTheMovesAndChangesNothing() {
    cluster.running(START_FIRST);
    cluster.node("b");
    List<Task> before = cluster.tasks();
    MovePlan plan = cluster.accept(moves.request(true));
    cluster.run();
    assertEquals(
        List.of("web.3 a b", "web.4 a b"),
        plan.getMovesList().stream()
            .map(move -> move.getName() + " " + move.getFromNode() + " " + move.getToNode())
            .toList());
    assertEquals(before, cluster.tasks());
  }

  @Test
  void movesFollowTheUpdateOrderAndParallelism() {
    ServiceId web = cluster.running(START_FIRST);
    cluster.node("b");
    cluster.accept(moves.request(false));
    cluster.settle();
    assertEquals(Map.of("a", 4, "b", 1), moves.counts(web));
    assertEquals(
        List.of("web: its tasks are already being moved or restarted"), skipped(moves.rebalance()));
    assertEquals(Map.of("a", 2, "b", 2), moves.counts(web));
  }

  @Test
  void failedReplacementStopsTheRebalanceAndIsReported() {
    ServiceId web = cluster.running(START_FIRST);
    cluster.node("b");
    MovePlan plan = cluster.accept(moves.request(false));
    cluster.settle();
    cluster.report(cluster.tasks().getLast().id(), TaskState.REJECTED);
    moves.finish();
    var request =
        ListMovesRequest.newBuilder()
            .setServiceId(web.value())
            .setSinceMillis(plan.getStartedAtMillis());
    ListMovesResponse progress =
        cluster.accept(
            (state, context) -> MoveRequests.list(state, request.build(), cluster.now()));
    assertEquals(Map.of("a", 4), moves.counts(web));
    assertEquals(1, progress.getFailuresCount());
    assertTrue(progress.getFailures(0).contains("failed on b"), progress.toString());
  }

  @Test
  void localVolumesStayAndBindMountsMoveOnlyIfTheServiceIsNamed() {
    ServiceId db = cluster.running(volume(replicated("db", 2), "data"));
    ServiceId files = cluster.running(bind(replicated("files", 2), "/srv"));
    cluster.node("b");
    assertEquals(
        List.of(
            "db: its tasks use the local volume data",
            "files: its tasks write to the host path /srv; name the service to move them anyway"),
        skipped(moves.rebalance()));
    assertEquals(Map.of("a", 2), moves.counts(files));
    moves.rebalance(db, files);
    assertEquals(Map.of("a", 2), moves.counts(db));
    assertEquals(Map.of("a", 1, "b", 1), moves.counts(files));
  }

  @Test
  void freeCapacityIsNotPromisedToTwoServices() {
    cluster.running(cpus(replicated("one", 2), 1));
    cluster.running(cpus(replicated("two", 2), 1));
    cluster.node("b", 1, UnaryOperator.identity());
    assertEquals(1, moves.rebalance().getMovesCount());
  }

  @Test
  void equallyGoodTargetsAreSharedBetweenServices() {
    ServiceId one = cluster.running(replicated("one", 2));
    ServiceId two = cluster.running(replicated("two", 2));
    cluster.node("b");
    cluster.node("c");
    moves.rebalance();
    assertEquals(Map.of("a", 1, "b", 1), moves.counts(one));
    assertEquals(Map.of("a", 1, "c", 1), moves.counts(two));
  }

  @Test
  void conflictingServicesDoNotMoveToTheSameNode() {
    ServiceId one = cluster.running(label(replicated("one", 2), "dev.swarm.conflicts", "two"));
    cluster.node("b");
    ServiceId two = cluster.running(replicated("two", 2));
    cluster.node("c");
    assertEquals(1, moves.rebalance().getMovesCount());
    assertEquals(Map.of("a", 1, "c", 1), moves.counts(one));
    assertEquals(Map.of("b", 2), moves.counts(two));
  }

  @Test
  void serviceThatChangesDuringPlanningIsSkipped() {
    ServiceId web = cluster.running(START_FIRST);
    cluster.node("b");
    Decision<MovePlan> planned = moves.request(false);
    cluster.update(web, image(START_FIRST, "two"));
    assertEquals(
        List.of("web: it changed while the moves were planned"), skipped(cluster.accept(planned)));
    assertEquals(
        List.of("web: an update is in progress or paused"),
        skipped(cluster.accept(moves.request(false))));
  }

  @Test
  void invalidRequestsAreRejected() {
    ServiceId agent = cluster.running(global("agent"));
    assertTrue(moves.rejection(moves.request(false, agent)).contains("replicated mode"));
    assertEquals(
        "service nope not found", moves.rejection(moves.request(true, new ServiceId("nope"))));
  }

  @Test
  void automaticRebalanceWaitsUntilTheNodeIsStableAcrossLeaderChanges() {
    ServiceId web = cluster.running(AUTOMATIC);
    ServiceId other = cluster.running(replicated("other", 4));
    NodeId b = cluster.node("b");
    pass(Duration.ofMinutes(4));
    cluster.state(b, Node.State.DOWN);
    cluster.state(b, Node.State.READY);
    pass(Duration.ofMinutes(2));
    cluster.failOver();
    pass(Duration.ofSeconds(170));
    assertEquals(Map.of("a", 4), moves.counts(web));
    pass(Duration.ofSeconds(10));
    assertEquals(Map.of("a", 2, "b", 2), moves.counts(web));
    pass(Duration.ofMinutes(10));
    assertEquals(6, cluster.tasks(web).size());
    assertEquals(Map.of("a", 4), moves.counts(other));
  }

  @Test
  void automaticRebalanceRefillsANodeAfterADrain() {
    cluster.node("b");
    ServiceId web = cluster.running(AUTOMATIC);
    cluster.availability(a, Availability.DRAIN);
    pass(Duration.ofMinutes(10));
    cluster.availability(a, Availability.ACTIVE);
    pass(Duration.ofMinutes(4));
    assertEquals(Map.of("b", 4), moves.counts(web));
    pass(Duration.ofMinutes(1));
    assertEquals(Map.of("a", 2, "b", 2), moves.counts(web));
  }

  @Test
  void automaticRebalanceAvoidsANodeForAnHourAfterAFailure() {
    ServiceId web = cluster.running(AUTOMATIC);
    cluster.node("b");
    cluster.advanceTime(Duration.ofMinutes(5));
    cluster.report(cluster.tasks().getLast().id(), TaskState.REJECTED);
    pass(Duration.ofMinutes(59));
    assertEquals(5, cluster.tasks(web).size());
    pass(Duration.ofMinutes(3));
    assertEquals(Map.of("a", 2, "b", 2), moves.counts(web));
  }

  @Test
  void automaticRebalanceLeavesLocalVolumesAlone() {
    ServiceId web = cluster.running(volume(AUTOMATIC, "data"));
    cluster.node("b");
    pass(Duration.ofMinutes(6));
    assertEquals(Map.of("a", 4), moves.counts(web));
  }
}
