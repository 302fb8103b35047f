package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.store.Change;
import dev.swarm.v1.VolumeClaim;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeInventoryTest extends MarkedVolumeScenario {
  @ParameterizedTest
  @ValueSource(strings = {"abc", "acb", "bac", "bca", "cab", "cba"})
  void restoreFindsTheNewestCopyInAnyOrderOfReports(String order) {
    VolumeMark sentAgain = VolumeMarks.sent(RECEIVED, 30);
    Map<NodeId, VolumeMark> marks =
        Map.of(a, SENT, b, sentAgain, c, VolumeMarks.received(sentAgain));
    restore();

    order
        .chars()
        .mapToObj(name -> new NodeId(Character.toString(name)))
        .forEach(node -> report(node, Objects.requireNonNull(marks.get(node))));

    assertRunOn(c, "db");
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
    assertTrue(
        new VolumeControl("data", c).refusalOfRemoval(cluster.snapshot(), false).isPresent());
    assertEquals(Optional.of(SENT), MoveObstacles.overwritten(cluster.snapshot(), "data", c, a));
  }

  @Test
  void supersededCopyIsNotUsedWhileTheNewestIsAway() {
    restore();
    VolumeClaim claim = VolumeMarks.claims(cluster.snapshot(), task("db")).getFirst();
    assertTrue(VolumeMarks.lacks(SENT, claim.getExpected(), claim.getRestoredAt()));

    report(a, SENT);
    cluster.report(task("db").id(), TaskState.FAILED);
    assertWaits("db", "swarm volume resolve --keep a data");

    accept(VolumeControl.resolve("data", a));
    report(a, SENT);
    assertRunOn(a, "db");
    claim = VolumeMarks.claims(cluster.snapshot(), task("db")).getFirst();
    assertFalse(VolumeMarks.lacks(SENT, claim.getExpected(), claim.getRestoredAt()));
  }

  @Test
  void cloneAndCancelledFailoverDoNotTakeOver() {
    report(b, WRITTEN);
    cluster.state(a, Node.State.DOWN);
    report(c, WRITTEN.toBuilder().setGeneration(50).setBranch(50).build());

    assertEquals(
        List.of(a),
        Volumes.withData(cluster.snapshot(), "data").stream().map(NodeVolume::node).toList());
  }

  @Test
  void taskWaitsForADeletedOrOlderCopyUntilItIsBack() {
    report(a, Map.of());
    cluster.report(task("db").id(), TaskState.FAILED);
    assertWaits("db", "is gone or superseded");
    report(a, WRITTEN.toBuilder().setGeneration(9).build());
    assertWaits("db", "is gone or superseded");

    report(a, WRITTEN);

    assertRunOn(a, "db");
  }

  @Test
  void deletedCopyOfARemovedServiceIsForgotten() {
    cluster.apply(new Change.RemoveService(service("db").id()));

    report(a, Map.of());

    assertEquals(Optional.empty(), stateOn(a));
  }

  @Test
  void volumeFromBeforeTheSwarmIsFound() {
    report(
        a,
        Map.of(
            "data", WRITTEN, "old", VolumeMark.newBuilder().setDataId(8).build(), "../x", WRITTEN));

    cluster.submit(volume(replicated("app", 1), "old"));

    assertRunOn(a, "app");
    assertEquals(2, Volumes.all(cluster.snapshot()).size());
  }

  @Test
  void moveBackOverwritesOnlyACopyWhoseWritesTheSourceHas() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);
    assertEquals(Optional.of(SENT), MoveObstacles.overwritten(cluster.snapshot(), "data", b, a));

    cluster.availability(b, Availability.DRAIN);
    assertRunOn(c, "db");
    report(
        c,
        VolumeMarks.written(
            VolumeMarks.NONE,
            VolumeClaim.newBuilder().setGeneration(40).setReplaces(7).build(),
            () -> 1));

    assertEquals(Optional.empty(), MoveObstacles.overwritten(cluster.snapshot(), "data", c, a));
    assertEquals(Optional.empty(), MoveObstacles.overwritten(cluster.snapshot(), "data", c, b));
  }
}
