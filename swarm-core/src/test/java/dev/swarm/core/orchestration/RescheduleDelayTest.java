package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RescheduleDelayTest {
  private static final ServiceSpec STATELESS = ServiceSpecFixtures.replicated("db", 1);
  private static final ServiceSpec DB = ServiceSpecFixtures.volume(STATELESS, "pgdata");

  private final ClusterFixture clusterFixture = new ClusterFixture();

  @BeforeEach
  void threeNodes() {
    Stream.of("a", "b", "c").forEach(id -> clusterFixture.makeNativeNode(clusterFixture.node(id)));
  }

  private static ServiceSpec after(ServiceSpec spec, String delay) {
    return ServiceSpecFixtures.label(spec, RescheduleDelay.LABEL, delay);
  }

  private Task lose(ServiceSpec spec) {
    Task task = clusterFixture.only(clusterFixture.liveTasks(clusterFixture.running(spec)));
    clusterFixture.state(task.node(), Node.State.DOWN);
    clusterFixture.settle();
    return task;
  }

  private void assertWaits(Task task) {
    assertEquals(List.of(task), clusterFixture.tasks(task.serviceId()));
  }

  private Task assertReplaced(Task task) {
    clusterFixture.runStandIns();
    Task next = clusterFixture.only(clusterFixture.liveTasks(task.serviceId()));
    assertTrue(next.isDispatched());
    assertNotEquals(task.node(), next.node());
    return next;
  }

  @ParameterizedTest
  @CsvSource({"volume,,300", "volume,20s,20", "bind,1h,3600", "none,1m30s,90"})
  void taskIsReplacedWhenItsDelayEndsDespiteALeaderChange(
      String mount, @Nullable String label, int seconds) {
    clusterFixture.rescheduleAfter("5m");
    ServiceSpec spec =
        switch (mount) {
          case "volume" -> DB;
          case "bind" -> ServiceSpecFixtures.bind(STATELESS, "/srv/db");
          default -> STATELESS;
        };
    Task task = lose(label == null ? spec : after(spec, label));
    clusterFixture.advanceTime(Duration.ofSeconds(seconds).minusMillis(1));
    clusterFixture.failOver();
    clusterFixture.settle();
    assertWaits(task);
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, assertReplaced(task).desired());
  }

  @Test
  void taskThatOnlyMountsTheEngineSocketIsReplacedImmediately() {
    assertReplaced(lose(ServiceSpecFixtures.bind(STATELESS, "/var/run/docker.sock")));
  }

  @Test
  void taskIsKeptIfItsNodeReturnsWithinRescheduleDelay() {
    Task task = lose(DB);
    clusterFixture.advanceTime(Duration.ofMinutes(4));
    clusterFixture.state(task.node(), Node.State.READY);
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertWaits(task);
  }

  @Test
  void waitingTaskLeavesLoadBalancingUntilItsNodeReturns() {
    NetworkSpec.Builder overlay = NetworkSpec.newBuilder();
    overlay.getAnnotationsBuilder().setName("back");
    String network = clusterFixture.network(overlay.build()).orElseThrow().id();
    Task task = lose(ServiceSpecFixtures.network(DB, network));
    assertWaits(task);
    assertEquals(List.of(), serving(network));
    clusterFixture.state(task.node(), Node.State.READY);
    assertEquals(List.of(task.id()), serving(network));
  }

  private List<TaskId> serving(String network) {
    return NetworkStates.of(clusterFixture.snapshot())
        .networks()
        .find(network)
        .orElseThrow()
        .endpoints()
        .stream()
        .filter(NetworkEndpoint::serves)
        .map(NetworkEndpoint::task)
        .toList();
  }

  @Test
  void taskOnDownNodeReportsRescheduleTimeAndIsNotCountedAsRunning() {
    clusterFixture.rescheduleAfter("5m");
    Task task = lose(DB);
    Instant until = clusterFixture.now().plus(Duration.ofMinutes(5));
    String node = task.node().value();
    assertEquals(
        List.of(
            new NodeWaits.Wait(
                task.serviceId(), "db", task.node(), node, 1, NodeWaits.Kind.DELAY, until)),
        NodeWaits.of(clusterFixture.snapshot(), clusterFixture.now()));
    assertEquals(
        "node down: waiting for " + node + " (not rescheduled before 00:05:00 UTC)",
        clusterFixture.apiTask(task.id()).getStatus().getErr());
    var request =
        ListServiceStatusesRequest.newBuilder().addServices(task.serviceId().value()).build();
    var status =
        clusterFixture
            .accept((state, context) -> ServiceQueries.statuses(state, request))
            .getStatuses(0);
    assertEquals(1, status.getDesiredTasks());
    assertEquals(0, status.getRunningTasks());
  }

  @Test
  void rescheduleAfterNeverWaitsUntilNodeIsRemoved() {
    Task task = lose(after(STATELESS, "never"));
    clusterFixture.advanceTime(Duration.ofDays(30));
    assertWaits(task);
    assertEquals(
        NodeWaits.Kind.NEVER,
        NodeWaits.of(clusterFixture.snapshot(), clusterFixture.now()).getFirst().kind());
    clusterFixture.apply(new Change.RemoveNode(task.node()));
    clusterFixture.settle();
    assertReplaced(task);
    assertEquals(List.of(), NodeWaits.of(clusterFixture.snapshot(), clusterFixture.now()));
  }

  @Test
  void settingRescheduleDelayToZeroReplacesTaskOnDownNode() {
    Task task = lose(after(DB, "never"));
    clusterFixture.update(task.serviceId(), after(DB, "0s"));
    clusterFixture.settle();
    assertReplaced(task);
  }

  @Test
  void drainingDownNodeReplacesWaitingTask() {
    Task task = lose(after(STATELESS, "never"));
    clusterFixture.availability(task.node(), Availability.DRAIN);
    clusterFixture.settle();
    assertEquals(TaskState.RUNNING, assertReplaced(task).desired());
  }

  @Test
  void replacementWaitsForOnDisconnectTimeoutDespiteShortRescheduleDelay() {
    Task task = lose(ServiceSpecFixtures.label(after(DB, "5s"), OnDisconnect.LABEL, "stop=30s"));
    clusterFixture.advanceTime(
        Duration.ofSeconds(30 + 10).plus(OnDisconnect.MARGIN).minusMillis(1));
    assertEquals(TaskState.READY, assertReplaced(task).desired());
    clusterFixture.advanceTime(Duration.ofMillis(1));
    assertEquals(TaskState.RUNNING, assertReplaced(task).desired());
  }

  @Test
  void updateWaitsForDownNodeAndResumesWhenItReturns() {
    Task task = lose(DB);
    ServiceId id = task.serviceId();
    clusterFixture.update(id, ServiceSpecFixtures.image(DB, "two"));
    clusterFixture.advanceTime(Duration.ofMinutes(4));
    assertWaits(task);
    assertTrue(clusterFixture.service(id).isUpdating());
    clusterFixture.state(task.node(), Node.State.READY);
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    Task next = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(task.node(), next.node());
    assertEquals("two", next.template().spec().getContainer().getImage());
    assertFalse(clusterFixture.service(id).isUpdating());
  }

  @Test
  void scalingDownRemovesTheWaitingTaskFirst() {
    ServiceId id = clusterFixture.running(ServiceSpecFixtures.replicas(DB, 2));
    Task healthy = clusterFixture.only(clusterFixture.liveTasks(id, 2));
    clusterFixture.state(
        clusterFixture.only(clusterFixture.liveTasks(id, 1)).node(), Node.State.DOWN);
    clusterFixture.update(id, DB);
    clusterFixture.settle();
    assertEquals(List.of(healthy), clusterFixture.liveTasks(id));
  }
}
