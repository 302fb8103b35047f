package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeCopy.Action;
import dev.swarm.v1.VolumeMark;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The volume of the lost node {@code a} was restored on {@code b}, and {@code a} has returned. */
class ConflictAfterRestoreTest extends BackupScenario {
  @BeforeEach
  void restoreAndReturn() {
    enable();
    lose(a);
    accept(CONTROL.restoreVolume(restore().setNode("b").build()));
    accept(VolumeRestores.freeze(steps()));
    install();
    cluster.state(a, Node.State.READY);
    report(a, "data", VolumeMark.newBuilder().setDataId(7).setGeneration(3).build());
  }

  private static RestoreVolumeRequest.Builder restore() {
    return RestoreVolumeRequest.newBuilder().setName("data");
  }

  private List<NodeId> conflictingNodes() {
    return VolumeConflict.open(cluster.snapshot()).stream()
        .flatMap(VolumeConflict::copies)
        .map(copy -> copy.node())
        .toList();
  }

  @Test
  void returnedCopyCanNeitherMoveNorBeOverwritten() {
    assertContains("conflicts with another", refusal(new VolumeControl("data", a).move(c)));
    assertContains("writes of its own", refusal(new VolumeControl("data", b).move(a)));
    assertContains(
        "node a has a conflicting copy",
        refusal(CONTROL.restoreVolume(restore().setNode("a").build())));
  }

  @Test
  void conflictOutlastsABackupAndAnotherRestore() {
    backUp();
    assertEquals(List.of(b, a), conflictingNodes());

    lose(b);
    beginRestore("data");
    install();
    assertEquals(List.of(c, a), conflictingNodes());
  }

  @Test
  void bothCopiesAreMarkedAndOfferResolve() {
    String unique = "may have writes that no other copy has";

    assertEquals(VolumeCopy.State.CONFLICTING, listed(a).getState());
    assertEquals(List.of("conflicts with the copy on b", unique), listed(a).getNotesList());
    assertEquals(List.of("conflicts with the copy on a", unique), listed(b).getNotesList());
    assertEquals(List.of(Action.RESOLVE), listed(a).getActionsList());
    assertEquals(List.of(Action.MOVE, Action.RESOLVE), listed(b).getActionsList());
    assertEquals(List.of("The copy in use, on b", "The copy on a"), resolutions());
  }
}
