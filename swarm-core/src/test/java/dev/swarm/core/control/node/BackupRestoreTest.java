package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.Returned.Told;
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
  void objectVersionsAfterRestoreExceedAllEarlierVersions() {
    assertEquals(0, Restoration.generation(backup));
    clusterFixture.restore(backup, MANAGER);
    long first = clusterFixture.snapshot().index();
    assertTrue(first > backup.index() + Integer.MAX_VALUE);
    assertEquals(1, Restoration.generation(clusterFixture.snapshot()));
    clusterFixture.restore(clusterFixture.snapshot(), MANAGER);
    assertTrue(clusterFixture.snapshot().index() > first + Integer.MAX_VALUE);
    assertEquals(2, Restoration.generation(clusterFixture.snapshot()));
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
