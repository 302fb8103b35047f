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
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests restoring a cluster from a backup while its nodes keep running their tasks. */
class RestorationTest {
  private static final NodeId MANAGER = new NodeId("manager");

  private final Stage stage = new Stage();
  private final NodeId one;
  private final NodeId two;
  private final ServiceId web;
  private final Snapshot backup;

  RestorationTest() {
    stage.historyLimit(5);
    one = stage.node("one");
    two = stage.node("two");
    web = stage.service(Specs.replicated("web", 4));
    stage.run();
    backup = stage.snapshot();
  }

  /** Returns the node with its current tasks, as it would report them after a restore. */
  private Returned returned(NodeId node) {
    return new Returned(
        node, stage.snapshot().tasksOnInOrder(node).map(RestorationTest::told).toList());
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
    stage.restore(backup, MANAGER);
    nodes.forEach(node -> stage.state(node.node(), Node.State.READY));
    assertTrue(stage.accept(Restoration.finish(nodes)));
  }

  private Set<TaskId> wanted() {
    return stage.wanted(web).stream().map(Task::id).collect(Collectors.toSet());
  }

  @Test
  void restoreStartsVersionsAboveAllEarlierOnes() {
    assertEquals(0, Restoration.generation(backup));
    stage.restore(backup, MANAGER);
    long first = stage.snapshot().index();
    assertTrue(first > backup.index() + Integer.MAX_VALUE);
    assertEquals(1, Restoration.generation(stage.snapshot()));
    stage.restore(stage.snapshot(), MANAGER);
    assertTrue(stage.snapshot().index() > first + Integer.MAX_VALUE);
    assertEquals(2, Restoration.generation(stage.snapshot()));
  }

  @Test
  void orchestrationIsPausedUntilRestoreIsFinished() {
    stage.restore(backup, MANAGER);
    long before = stage.snapshot().index();
    stage.pass(Duration.ofHours(1));
    assertEquals(before, stage.snapshot().index());
    assertEquals(
        backup.cluster().orElseThrow().id(), stage.snapshot().cluster().orElseThrow().id());
  }

  @Test
  void tasksInBackupKeepRunningAfterRestore() {
    Set<TaskId> before = wanted();
    List<Returned> all = List.of(returned(one), returned(two));
    restoreWith(all);
    stage.run();
    assertEquals(before, wanted());
    assertFalse(stage.snapshot().holdsStill());
    assertThrows(AssertionError.class, () -> stage.accept(Restoration.finish(all)));
  }

  @Test
  void tasksCreatedAfterBackupAreAdopted() {
    Task failed = stage.wanted(web).getFirst();
    stage.report(failed.id(), TaskState.FAILED);
    stage.settle();
    stage.pass(Duration.ofMinutes(1));
    stage.run();
    Set<TaskId> later = wanted();
    assertFalse(later.contains(failed.id()));
    List<Returned> all = List.of(returned(one), returned(two));

    restoreWith(all);
    stage.run();
    assertEquals(later, wanted());
  }

  @Test
  void tasksOfNewerServiceVersionAreListedAndNotAdopted() {
    stage.update(web, Specs.image(Specs.replicated("web", 4), "two"));
    stage.run();
    stage.pass(Duration.ofMinutes(1));
    stage.run();
    List<Returned> all = List.of(returned(one), returned(two));
    Set<TaskId> later = wanted();

    stage.restore(backup, MANAGER);
    List<Restoration.Unknown> unknown = Restoration.unknown(stage.snapshot(), all);
    assertEquals(later, unknown.stream().map(each -> each.task().id()).collect(Collectors.toSet()));
    assertTrue(unknown.getFirst().reason().contains("a different version"), unknown.toString());
    stage.state(one, Node.State.READY);
    stage.state(two, Node.State.READY);
    assertTrue(stage.accept(Restoration.finish(all)));
    stage.run();
    assertEquals(4, wanted().size());
    later.forEach(task -> assertFalse(wanted().contains(task)));
  }

  @Test
  void reportedTaskViolatingConstraintIsNotAdopted() {
    stage.label(one, "safe", "yes");
    ServiceId vault =
        stage.service(
            Specs.with(
                Specs.replicated("vault", 1),
                spec ->
                    spec.getTaskBuilder()
                        .getPlacementBuilder()
                        .addConstraints("node.labels.safe == yes")));
    stage.run();
    Snapshot kept = stage.snapshot();
    Told lie =
        new Told(
            new TaskId("lie"),
            vault,
            "vault",
            stage.service(vault).template().specVersion(),
            1,
            true,
            List.of());
    stage.restore(kept, MANAGER);
    Returned liar = new Returned(two, List.of(lie));
    assertEquals(1, Restoration.unknown(stage.snapshot(), List.of(liar)).size());
    stage.accept(Restoration.finish(List.of(liar)));
    assertEquals(null, stage.snapshot().tasks().get(new TaskId("lie")));
  }

  @Test
  void tasksOfNodeMissingAfterRestoreAreReplaced() {
    Set<TaskId> onOne =
        stage.snapshot().tasksOnInOrder(one).map(Task::id).collect(Collectors.toSet());
    assertNotEquals(Set.of(), onOne);
    restoreWith(List.of(returned(two)));
    stage.state(one, Node.State.DOWN);
    stage.pass(Duration.ofMinutes(1));
    stage.run();
    assertEquals(4, wanted().size());
    onOne.forEach(task -> assertFalse(wanted().contains(task)));
  }
}
