package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UniqueWritesTest extends MarkedVolumeScenario {
  private boolean isRemovable(NodeId node, boolean force) {
    return new VolumeControl("data", node).refusalOfRemoval(cluster.snapshot(), force).isEmpty();
  }

  private void assertGuarded(NodeId node) {
    assertTrue(listed(node).getUniqueWrites());
    assertFalse(isRemovable(node, false));
    assertTrue(isRemovable(node, true));
  }

  private void assertHarmless(NodeId node) {
    assertFalse(listed(node).getUniqueWrites());
    assertTrue(isRemovable(node, false));
  }

  @Test
  void conflictingCopyIsListedAsSuchAndCannotMove() {
    report(b, WRITTEN);

    assertEquals(VolumeCopy.State.CONFLICTING, listed(b).getState());
    assertGuarded(b);
    assertContains(
        "swarm volume resolve --keep NODE data",
        MoveObstacles.ofVolume(cluster.snapshot(), "data", b).orElseThrow());
  }

  @Test
  void conflictOutlastsAMoveOfTheCurrentCopy() {
    report(b, WRITTEN);
    move(a, c);
    report(a, SENT);
    report(c, RECEIVED);

    assertContains("volume data has conflicting copies", health());
    assertGuarded(b);
    assertHarmless(a);
  }

  @Test
  void copyThatWasNotChosenStaysGuardedAlsoWithoutItsService() {
    report(b, WRITTEN);
    accept(VolumeControl.resolve("data", b));
    report(b, WRITTEN.toBuilder().setGeneration(60).build());
    assertGuarded(a);

    cluster.apply(new Change.RemoveService(service("db").id()));
    assertGuarded(a);
  }

  @Test
  void chosenCopyIsNotRemovedBeforeTheOtherOne() {
    report(b, WRITTEN);
    accept(VolumeControl.resolve("data", b));
    report(b, WRITTEN.toBuilder().setGeneration(60).build());
    accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service("db").id().value()).build()));
    cluster.settle();
    cluster.run();

    assertContains(
        "only the different copy on node a would remain",
        new VolumeControl("data", b).refusalOfRemoval(cluster.snapshot(), false).toString());
    assertTrue(isRemovable(b, true));

    accept(new VolumeControl("data", a).removed());
    assertTrue(isRemovable(b, false));
  }

  @Test
  void sourceOfAMoveIsHarmlessUntilTheDestinationLosesTheData() {
    move(a, b);
    assertHarmless(a);
    report(a, SENT);
    assertHarmless(a);
    report(b, RECEIVED);
    assertHarmless(a);

    report(b, Map.of());
    assertGuarded(a);
  }

  @Test
  void sourceOfAMoveIsGuardedOnceTheDestinationIsRemoved() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);

    cluster.state(b, Node.State.DOWN);
    accept(
        NodeControl.remove(
            RemoveNodeRequest.newBuilder().setNodeId(b.value()).setForce(true).build()));

    assertGuarded(a);
  }

  @Test
  void otherDataUnderTheSameNameIsGuarded() {
    report(b, WRITTEN.toBuilder().setDataId(8).build());
    assertGuarded(b);
  }

  @Test
  void secondCurrentCopyFromAnEarlierReleaseIsGuarded() {
    cluster.apply(
        new Change.Put<>(StoredKinds.VOLUMES, NodeVolume.of("data", c).withMark(RECEIVED)));
    assertGuarded(c);
  }

  @Test
  void neitherCopyOfAConflictIsRemovableWithoutItsService() {
    report(b, WRITTEN);
    accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service("db").id().value()).build()));
    cluster.settle();
    cluster.run();

    assertGuarded(a);
    assertGuarded(b);
  }

  @Test
  void drainLeavesAConflictOpenAndTheRemovalOfItsNodeNamesIt() {
    report(b, WRITTEN);
    accept(
        DrainControl.start(
            DrainNodeRequest.newBuilder().setNodeId(b.value()).setMoveVolumes(true).build()));
    assertContains("volume data has conflicting copies", health());

    Snapshot state = cluster.snapshot();
    List<Change> removal = NodeControl.removal(cluster.node(b), state, cluster.now());
    assertContains(
        "a conflicting copy of volume data",
        DataGate.warnings(state, removal, cluster.node(b), cluster.now()).toString());
  }

  @Test
  void sourceOfAMoveIsHeldAgainIfTheDestinationLosesTheData() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);
    report(b, Map.of());

    assertEquals(Set.of("data"), HeldVolumes.byNode(cluster.snapshot()).get(a));
  }

  @Test
  void moveOfAnOlderCopyDoesNotOverwriteTheLastCopyOfLaterWrites() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);
    move(b, c);
    VolumeMark sentOn = VolumeMarks.sent(RECEIVED, 30);
    report(b, sentOn);
    report(c, VolumeMarks.received(sentOn));
    report(c, Map.of());
    accept(VolumeControl.resolve("data", a));

    assertGuarded(b);
    assertContains(
        "which may have writes of its own",
        MoveObstacles.ofDestination(cluster.snapshot(), List.of("data"), a, b).orElseThrow());
  }
}
