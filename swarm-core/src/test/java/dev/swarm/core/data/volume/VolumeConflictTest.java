package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.loop.whatif.RestoreForecast;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.RemoveNodeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeConflictTest extends MarkedVolumeScenario {
  /** What a task leaves that started on an old copy of the data, after {@link #WRITTEN}. */
  private static final VolumeMark FORKED =
      WRITTEN.toBuilder().setGeneration(50).setBranch(50).build();

  /** Joins a machine that was made from an image of the database's disk. */
  private NodeId joinClone(String hostname) {
    NodeId id = node("clone");
    Node clone = cluster.node(id);
    cluster.apply(
        new Change.PutNode(
            clone.withDescription(clone.description().toBuilder().setHostname(hostname).build())));
    report(id, WRITTEN);
    return id;
  }

  private void remove(NodeId node) {
    accept(
        NodeControl.remove(
            RemoveNodeRequest.newBuilder().setNodeId(node.value()).setForce(true).build()));
  }

  @ParameterizedTest
  @CsvSource({"a, READY", "clone, READY", "a, DOWN", "clone, DOWN", "clone, UNKNOWN"})
  void cloneNeverStopsTheWriter(String hostname, Node.State original) {
    TaskId writer = task("db").id();
    cluster.state(a, original);
    NodeId clone = joinClone(hostname);
    pass(Duration.ofSeconds(20));
    cluster.state(a, Node.State.READY);
    report(a, WRITTEN);

    assertRunOn(a, "db");
    assertEquals(writer, task("db").id());
    assertContains("volume data has conflicting copies", health());
    for (NodeId node : List.of(a, clone)) {
      assertTrue(
          new VolumeControl("data", node).refusalOfRemoval(cluster.snapshot(), false).isPresent());
    }
    assertTrue(
        new VolumeControl("data", clone).refusalOfRemoval(cluster.snapshot(), true).isEmpty());
  }

  @Test
  void healthNamesTheLastWritesUntilTheOperatorChooses() {
    NodeId clone = joinClone("clone");
    Instant written = Instant.ofEpochSecond(cluster.now().getEpochSecond() - 60);
    accept(
        InventoryControl.recordLastWrite(
            Volumes.find(cluster.snapshot(), "data", clone).orElseThrow(),
            ListVolumesResponse.newBuilder()
                .addCopies(VolumeCopy.newBuilder().setLastWrite(written.getEpochSecond()))
                .build()));
    report(clone, WRITTEN);
    assertContains(
        "node a (being written now) and node clone (last written %s); its tasks use the first"
            .formatted(written),
        health());

    accept(VolumeControl.resolve("data", clone));
    assertRunOn(clone, "db");
    assertEquals(List.of(), VolumeConflict.open(cluster.snapshot()));
  }

  @Test
  void crashedWriterRestartsOnItsRecordedCopy() {
    joinClone("a");
    cluster.report(task("db").id(), TaskState.FAILED);
    pass(Duration.ofMinutes(1));
    assertRunOn(a, "db");
  }

  @Test
  void diskThatReturnsUnderANewNodeIdTakesOverOnceTheOldNodeIsRemoved() {
    cluster.state(a, Node.State.DOWN);
    NodeId again = joinClone("a");
    pass(Duration.ofDays(1));
    assertEquals(
        List.of(), cluster.tasks().stream().filter(task -> isWriterOn(task, again)).toList());
    assertContains("Down since", health());

    remove(a);
    assertRunOn(again, "db");
    assertEquals(List.of(), VolumeConflict.open(cluster.snapshot()));
  }

  @Test
  void olderCloneDoesNotReplaceTheCopyOfARemovedNode() {
    cluster.cluster(FeatureLevel.known(), 5);
    joinClone("clone");
    report(a, WRITTEN.toBuilder().setGeneration(20).build());
    remove(a);
    assertWaits("db", "was removed");
  }

  private boolean isWriterOn(Task task, NodeId node) {
    return task.serviceId().equals(service("db").id()) && task.node().equals(node);
  }

  @Test
  void tasksWaitIfNoRecordDecidesBetweenTwoCopies() {
    report(b, WRITTEN);
    report(c, FORKED);
    remove(a);
    assertWaits("db", "swarm volume resolve");
    assertContains("its tasks wait", health());

    accept(VolumeControl.resolve("data", b));
    assertRunOn(b, "db");
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  /** Restores a backup from before the copy on {@code b} was written, and finishes the restore. */
  private List<String> restoreWith(Returned... returned) {
    List<Returned> nodes = List.of(returned);
    Snapshot backup = cluster.snapshot();
    cluster.restore(backup, new NodeId("manager"));
    nodes.forEach(node -> cluster.state(node.node(), Node.State.READY));
    report(a, WRITTEN);
    report(b, FORKED);
    List<String> conflicts = RestoreForecast.conflicts(cluster.snapshot(), nodes, cluster.now());
    accept(Restoration.finish(nodes));
    pass(Duration.ofMinutes(1));
    return conflicts;
  }

  private Returned running(NodeId node, TaskId id) {
    Task task = task("db");
    return new Returned(
        node,
        List.of(
            new Returned.Told(
                id, task.serviceId(), "db", task.template().specVersion(), 1, true, List.of())));
  }

  @Test
  void restoreKeepsTheWriterThatTookOverAfterTheBackup() {
    TaskId later = new TaskId("later");
    List<String> warnings = restoreWith(new Returned(a, List.of()), running(b, later));

    assertContains("its tasks will use the one on b", warnings.toString());
    assertRunOn(b, "db");
    assertEquals(later, task("db").id());
  }

  @Test
  void restoreDoesNotFollowTheNewerMarkOfACancelledStandIn() {
    TaskId writer = task("db").id();
    List<String> warnings = restoreWith(running(a, writer), new Returned(b, List.of()));

    assertContains("its tasks will use the one on a", warnings.toString());
    assertRunOn(a, "db");
    assertEquals(writer, task("db").id());
    assertContains("volume data has conflicting copies", health());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ownDiskTakesOverWhenARestoreFinishesWithoutItsFormerNode(boolean reportsFirst) {
    cluster.restore(cluster.snapshot(), new NodeId("manager"));
    if (!reportsFirst) {
      accept(Restoration.finish(List.of()));
    }
    NodeId again = joinClone("a");
    if (reportsFirst) {
      assertContains(
          "data on a (%s), which replaces a (%s)".formatted(again.value(), a.value()),
          RestoreForecast.conflicts(cluster.snapshot(), List.of(), cluster.now()).toString());
      accept(Restoration.finish(List.of()));
    }
    cluster.state(a, Node.State.DOWN);
    pass(Duration.ofMinutes(1));

    assertRunOn(again, "db");
    assertEquals(List.of(), VolumeConflict.open(cluster.snapshot()));
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  @ParameterizedTest
  @CsvSource({"10, false, CURRENT", "9, false, LEFT_BEHIND", "10, true, FOUND"})
  void restoringMachineTakesOverUnlessItsDiskIsOlderOrTheOriginalReconnects(
      long generation, boolean reconnects, NodeVolume.State expected) {
    NodeId manager = new NodeId("manager");
    cluster.restore(cluster.snapshot(), manager);
    report(manager, WRITTEN.toBuilder().setGeneration(generation).build());
    if (reconnects) {
      accept(NodeDecisions.register(a, cluster.node(a).description(), "10.0.0.1"));
    }
    accept(Restoration.finish(List.of()));

    assertEquals(Optional.of(expected), stateOn(manager));
  }

  @Test
  void healthOffersTheOtherCopyBeforeAnyRemedyThatGivesUpTheData() {
    cluster.state(a, Node.State.DOWN);
    NodeId again = joinClone("a");
    pass(Duration.ofSeconds(20));

    assertContains(
        "swarm volume resolve --keep", Diagnoses.of(cluster).problems().getFirst().getRemedy());
    assertContains("--keep %s data'; then remove it".formatted(again.value()), health());
  }
}
