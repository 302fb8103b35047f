package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.Returned.Told;
import dev.swarm.core.loop.whatif.RestoreForecast;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BackupRestoreTest {
  private static final NodeId MANAGER = new NodeId("manager");

  private final ClusterFixture clusterFixture = new ClusterFixture();
  private final NodeId one;
  private final NodeId two;
  private final ServiceId web;
  private final Snapshot backup;

  BackupRestoreTest() {
    clusterFixture.historyLimit(5);
    one = clusterFixture.node("one");
    two = clusterFixture.node("two");
    web = clusterFixture.service(ServiceSpecFixtures.replicated("web", 4));
    clusterFixture.run();
    backup = clusterFixture.snapshot();
  }

  /** Returns the node with its current tasks, as it would report them after a restore. */
  private Returned returned(NodeId node) {
    return new Returned(
        node, clusterFixture.snapshot().tasksOnInOrder(node).map(BackupRestoreTest::told).toList());
  }

  private static Told told(Task task) {
    return new Told(
        task.id(),
        task.serviceId(),
        task.template().service().getName(),
        task.template().specVersion(),
        task.slot() instanceof Slot.Replica replica ? replica.number() : 0,
        task.isRunnable() && !task.state().isTerminal(),
        task.networks());
  }

  private void restoreWith(List<Returned> nodes) {
    clusterFixture.restore(backup, MANAGER);
    nodes.forEach(node -> clusterFixture.state(node.node(), Node.State.READY));
    assertTrue(clusterFixture.accept(Restoration.finish(nodes)));
  }

  private Set<TaskId> wanted() {
    return clusterFixture.liveTasks(web).stream().map(Task::id).collect(Collectors.toSet());
  }

  @Test
  void eachRestoreRaisesTheGenerationAndTheVersionsWhicheverBackupItUses() {
    assertEquals(0, Restoration.generation(backup));
    for (boolean oldest : List.of(true, false, false, true, true)) {
      Snapshot before = clusterFixture.snapshot();
      clusterFixture.advanceTime(Duration.ofSeconds(1));
      clusterFixture.restore(oldest ? backup : before, MANAGER);
      Snapshot after = clusterFixture.snapshot();
      assertTrue(Restoration.generation(after) > Restoration.generation(before));
      assertTrue(after.index() > before.index() + 1_000_000);
      assertTrue(after.index() < 1L << 53);
    }
  }

  @Test
  void taskThatWasPendingInTheBackupStaysOnTheNodeThatRunsIt() {
    clusterFixture.state(one, Node.State.UNKNOWN);
    clusterFixture.state(two, Node.State.UNKNOWN);
    ServiceId api = clusterFixture.running(ServiceSpecFixtures.replicated("api", 2));
    Snapshot pending = clusterFixture.snapshot();
    assertTrue(clusterFixture.liveTasks(api).stream().allMatch(Task::isUnscheduled));
    clusterFixture.state(two, Node.State.READY);
    clusterFixture.run();
    List<Returned> nodes = List.of(returned(one), returned(two));

    clusterFixture.restore(pending, MANAGER);
    nodes.forEach(node -> clusterFixture.state(node.node(), Node.State.READY));
    assertTrue(clusterFixture.accept(Restoration.finish(nodes)));
    clusterFixture.run();

    assertEquals(nodes, List.of(returned(one), returned(two)));
  }

  @Test
  void clockBehindTheBackupStillRaisesTheGeneration() {
    clusterFixture.restore(backup, MANAGER);
    Snapshot first = clusterFixture.snapshot();
    Snapshot second =
        Restoration.begin(first, first.nodes().find(MANAGER).orElseThrow(), Instant.EPOCH);
    assertTrue(Restoration.generation(second) > Restoration.generation(first));
    assertTrue(second.index() > first.index());
  }

  @Test
  void forecastListsReplicasThatTheRestoredServiceDoesNotNeed() {
    List<Told> tasks = new ArrayList<>(returned(one).tasks());
    long version = tasks.getFirst().specVersion();
    tasks.add(new Told(new TaskId("fifth"), web, "web", version, 5, true, List.of()));
    tasks.add(
        new Told(
            new TaskId("twin"),
            web,
            "web",
            version,
            returned(two).tasks().getFirst().slot(),
            true,
            List.of()));
    assertForecastHolds(backup, List.of(new Returned(one, tasks), returned(two)), 2);
  }

  @Test
  void forecastListsTasksOfAnUpdateThatTheRestoreResumes() {
    List<Returned> all = List.of(returned(one), returned(two));
    clusterFixture.update(
        web, ServiceSpecFixtures.image(ServiceSpecFixtures.replicated("web", 4), "two"));
    assertForecastHolds(clusterFixture.snapshot(), all, 4);
  }

  private void assertForecastHolds(Snapshot kept, List<Returned> nodes, int count) {
    clusterFixture.restore(kept, MANAGER);
    nodes.forEach(node -> clusterFixture.state(node.node(), Node.State.READY));
    Snapshot paused = clusterFixture.snapshot();
    List<TaskId> listed =
        RestoreForecast.stops(paused, nodes, paused.at()).stream()
            .map(RestoreForecast.Stop::task)
            .toList();

    assertTrue(clusterFixture.accept(Restoration.finish(nodes)));
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();

    assertEquals(count, listed.size());
    assertEquals(
        nodes.stream()
            .flatMap(node -> node.tasks().stream())
            .map(Told::id)
            .filter(id -> !wanted().contains(id))
            .toList(),
        listed);
  }

  @Test
  void orchestrationIsPausedUntilRestoreIsFinished() {
    clusterFixture.restore(backup, MANAGER);
    long before = clusterFixture.snapshot().index();
    clusterFixture.advanceTime(Duration.ofHours(1));
    assertEquals(before, clusterFixture.snapshot().index());
    assertEquals(
        backup.cluster().orElseThrow().id(),
        clusterFixture.snapshot().cluster().orElseThrow().id());
  }

  @Test
  void tasksInBackupKeepRunningAfterRestore() {
    Set<TaskId> before = wanted();
    List<Returned> all = List.of(returned(one), returned(two));
    restoreWith(all);
    clusterFixture.run();
    assertEquals(before, wanted());
    assertFalse(clusterFixture.snapshot().holdsStill());
    assertThrows(AssertionError.class, () -> clusterFixture.accept(Restoration.finish(all)));
  }

  @Test
  void restoreKeepsRunningTasksThatWereCreatedAfterTheBackup() {
    Task failed = clusterFixture.liveTasks(web).getFirst();
    clusterFixture.report(failed.id(), TaskState.FAILED);
    clusterFixture.settle();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();
    Set<TaskId> later = wanted();
    assertFalse(later.contains(failed.id()));
    List<Returned> all = List.of(returned(one), returned(two));

    restoreWith(all);
    clusterFixture.run();
    assertEquals(later, wanted());
  }

  @Test
  void tasksOfNewerServiceVersionAreListedAndNotAdopted() {
    clusterFixture.update(
        web, ServiceSpecFixtures.image(ServiceSpecFixtures.replicated("web", 4), "two"));
    clusterFixture.run();
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();
    List<Returned> all = List.of(returned(one), returned(two));
    Set<TaskId> later = wanted();

    clusterFixture.restore(backup, MANAGER);
    List<Restoration.Unknown> unknown = Restoration.unknown(clusterFixture.snapshot(), all);
    assertEquals(later, unknown.stream().map(each -> each.task().id()).collect(Collectors.toSet()));
    assertTrue(unknown.getFirst().reason().contains("a different version"), unknown.toString());
    clusterFixture.state(one, Node.State.READY);
    clusterFixture.state(two, Node.State.READY);
    assertTrue(clusterFixture.accept(Restoration.finish(all)));
    clusterFixture.run();
    assertEquals(4, wanted().size());
    later.forEach(task -> assertFalse(wanted().contains(task)));
  }

  @Test
  void reportedTaskViolatingConstraintIsNotAdopted() {
    clusterFixture.label(one, "safe", "yes");
    ServiceId vault =
        clusterFixture.service(
            ServiceSpecFixtures.with(
                ServiceSpecFixtures.replicated("vault", 1),
                spec ->
                    spec.getTaskBuilder()
                        .getPlacementBuilder()
                        .addConstraints("node.labels.safe == yes")));
    clusterFixture.run();
    Snapshot kept = clusterFixture.snapshot();
    Told lie =
        new Told(
            new TaskId("lie"),
            vault,
            "vault",
            clusterFixture.service(vault).template().specVersion(),
            1,
            true,
            List.of());
    clusterFixture.restore(kept, MANAGER);
    Returned liar = new Returned(two, List.of(lie));
    assertEquals(1, Restoration.unknown(clusterFixture.snapshot(), List.of(liar)).size());
    clusterFixture.accept(Restoration.finish(List.of(liar)));
    assertEquals(null, clusterFixture.snapshot().tasks().get(new TaskId("lie")));
  }

  @Test
  void tasksOfNodeMissingAfterRestoreAreReplaced() {
    Set<TaskId> onOne =
        clusterFixture.snapshot().tasksOnInOrder(one).map(Task::id).collect(Collectors.toSet());
    assertNotEquals(Set.of(), onOne);
    restoreWith(List.of(returned(two)));
    clusterFixture.state(one, Node.State.DOWN);
    clusterFixture.advanceTime(Duration.ofMinutes(1));
    clusterFixture.run();
    assertEquals(4, wanted().size());
    onOne.forEach(task -> assertFalse(wanted().contains(task)));
  }
}
