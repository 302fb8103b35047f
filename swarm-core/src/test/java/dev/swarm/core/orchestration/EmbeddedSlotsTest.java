package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.StringValue;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.InstanceInfo;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EmbeddedSlotsTest {
  private final ClusterFixture cluster = new ClusterFixture();

  EmbeddedSlotsTest() {
    cluster.historyLimit(5);
    List.of("a", "b", "c").forEach(node -> cluster.runtimes(cluster.node(node), "shard"));
  }

  private static ServiceSpec spec(int replicas, boolean sharded) {
    return ServiceSpecFixtures.with(
        ServiceSpecFixtures.label(
            ServiceSpecFixtures.replicated("app", replicas), EmbeddedService.SHARDED, "" + sharded),
        spec ->
            spec.getTaskBuilder()
                .getGenericBuilder()
                .setKind("shard")
                .setPayload(Any.pack(StringValue.of(""))));
  }

  private List<Task> live() {
    return cluster.tasks().stream()
        .filter(Task::isRunnable)
        .sorted(Comparator.comparing(Task::slot))
        .toList();
  }

  private void assertSlots(int count) {
    assertEquals(
        IntStream.rangeClosed(1, count).mapToObj(Slot.Replica::new).toList(),
        live().stream().map(Task::slot).toList());
  }

  private InstanceInfo instance(Task task) {
    return cluster
        .snapshot()
        .table(StoredKinds.TASK_INSTANCES)
        .find(task.id().value())
        .orElseThrow()
        .info();
  }

  @Test
  void scaleDownRemovesTheHighestSlotsAndLeavesTheOthersAlone() {
    ServiceId id = cluster.running(spec(6, false));
    cluster.report(live().get(2).id(), TaskState.FAILED);
    cluster.settle();
    List<TaskId> kept = live().stream().limit(4).map(Task::id).toList();
    cluster.update(id, spec(4, false));
    cluster.run();
    assertSlots(4);
    assertEquals(kept, live().stream().map(Task::id).toList());
  }

  @Test
  void shardLeavesACopyAfterItsSecondFailure() {
    cluster.running(spec(3, true));
    NodeId broken = live().getFirst().node();
    for (int failures = 0; failures < 2; failures++) {
      assertEquals(broken, live().getFirst().node());
      cluster.report(live().getFirst().id(), TaskState.FAILED);
      cluster.settle();
      cluster.advanceTime(Duration.ofSeconds(20));
      cluster.run();
    }

    assertNotEquals(broken, live().getFirst().node());
    assertEquals(TaskState.RUNNING, live().getFirst().state());
  }

  @Test
  void promotedCanaryLeavesNoSlotAboveTheCount() {
    cluster.submit(spec(3, false));
    cluster.submit(
        ServiceSpecFixtures.with(
            ServiceSpecFixtures.label(spec(3, false), CanaryPolicy.COUNT_LABEL, "1"),
            spec -> spec.getTaskBuilder().setForceUpdate(1)));
    assertSlots(4);
    cluster.apply(
        new Canaries(cluster.snapshot(), cluster.snapshot().serviceNamed("app").orElseThrow())
            .promotion(cluster.now())
            .toArray(Change[]::new));
    for (int i = 0; i < 10; i++) {
      cluster.run();
      cluster.advanceTime(Duration.ofSeconds(10));
    }
    assertSlots(3);
    assertTrue(live().stream().allMatch(task -> task.template().spec().getForceUpdate() == 1));
  }

  @Test
  void newCountStartsAfterAllOldTasksHaveStoppedAndWithHigherTokens() {
    ServiceId id = cluster.running(spec(3, true));
    List<Task> old = live();
    long highest =
        old.stream().mapToLong(task -> instance(task).getFencingToken()).max().orElseThrow();
    cluster.update(id, spec(5, true));
    cluster.settle();
    for (Task task : old) {
      assertSlots(0);
      cluster.report(task.id(), TaskState.SHUTDOWN);
      cluster.settle();
    }
    assertSlots(5);
    assertTrue(
        live().stream()
            .map(this::instance)
            .allMatch(info -> info.getShards() == 5 && info.getFencingToken() > highest));
  }

  @Test
  void taskThatNeverStopsDelaysTheNewCountByAMinuteEvenIfTheCountReturns() {
    ServiceId id = cluster.running(spec(3, true));
    cluster.update(id, spec(2, true));
    cluster.settle();
    cluster.update(id, spec(3, true));
    cluster.advanceTime(Duration.ofSeconds(59));
    assertSlots(0);
    cluster.advanceTime(Duration.ofSeconds(1));
    assertSlots(3);
  }

  @Test
  void failedShardRestartsAlone() {
    cluster.running(spec(3, true));
    List<Task> old = live();
    cluster.report(old.getFirst().id(), TaskState.FAILED);
    cluster.run();
    assertSlots(3);
    assertEquals(
        old.stream().skip(1).map(Task::id).toList(),
        live().stream().skip(1).map(Task::id).toList());
  }

  private static ServiceSpec fenced(ServiceSpec spec) {
    return ServiceSpecFixtures.label(spec, OnDisconnect.LABEL, "stop=5m");
  }

  @Test
  void newCountWaitsUntilAnAtMostOneShardHasCertainlyStopped() {
    ServiceId id = cluster.running(fenced(spec(3, true)));
    List<Task> old = live();
    cluster.update(id, fenced(spec(2, true)));
    cluster.settle();
    old.subList(0, 2).forEach(task -> cluster.report(task.id(), TaskState.SHUTDOWN));
    cluster.advanceTime(Duration.ofMinutes(2));
    assertSlots(0);

    cluster.state(old.getLast().node(), Node.State.DOWN);
    cluster.advanceTime(Duration.ofMinutes(5));
    assertSlots(0);
    cluster.advanceTime(Duration.ofMinutes(1));
    assertSlots(2);
  }

  @Test
  void atMostOneSingletonThatAnOlderReleaseLeftInSlotTwoStopsBeforeSlotOneStarts() {
    ServiceId id = cluster.running(fenced(spec(2, false)));
    List<Task> old = live();
    cluster.apply(new Change.RemoveTask(old.getFirst().id()));
    cluster.update(id, fenced(spec(1, false)));
    cluster.settle();
    assertSlots(0);

    cluster.report(old.getLast().id(), TaskState.SHUTDOWN);
    cluster.settle();
    assertSlots(1);
  }

  @Test
  void coldStartRenewsTheTokensOfOnlyTheTasksThatHaveNotStarted() {
    cluster.running(spec(2, false));
    Task running = live().getFirst();
    Task failed = live().getLast();
    cluster.report(failed.id(), TaskState.FAILED);
    cluster.settle();
    Task waiting = live().getLast();
    List<InstanceInfo> before = Stream.of(running, failed, waiting).map(this::instance).toList();

    long index = cluster.snapshot().index() + 1;
    Instant restart = Instant.parse("2030-01-01T00:00:00Z");
    cluster.apply(FencingTokens.raise(cluster.snapshot(), index, restart).toArray(Change[]::new));

    long raised = instance(waiting).getFencingToken();
    assertTrue(raised > FencingTokens.at(cluster.snapshot().cluster(), 0));
    assertTrue(raised > before.get(2).getFencingToken());
    assertTrue(raised < FencingTokens.at(cluster.snapshot().cluster(), index));
    assertEquals(
        List.of(
            before.get(0),
            before.get(1),
            before.get(2).toBuilder().setFencingToken(raised).build()),
        Stream.of(running, failed, waiting).map(this::instance).toList());
  }
}
