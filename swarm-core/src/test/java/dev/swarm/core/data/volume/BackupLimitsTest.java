package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Takes the leader's steps at the manual's limits. Each step must fit in a Raft entry. */
class BackupLimitsTest extends BackupScenario {
  /** Reports volumes with names of the greatest length. */
  private List<String> create(NodeId node, int count) {
    List<String> names = IntStream.range(0, count).mapToObj("%0255d"::formatted).toList();
    VolumeInventory.Builder inventory = VolumeInventory.newBuilder();
    for (int i = 0; i < count; i++) {
      inventory.putMarks(
          names.get(i), VolumeMark.newBuilder().setDataId(100 + i).setGeneration(1).build());
    }
    accept(InventoryControl.record(node, inventory.build()));
    return names;
  }

  @Test
  void thousandVolumesAreSavedAndOneMoreIsRejected() {
    create(b, 999);
    enable();
    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(1000, BackupCatalog.latest(cluster.snapshot()).orElseThrow().getVolumesCount());
    lose(b);
    assertContains("and 996 more", backUp().getMessage());

    report(c, "another", VolumeMark.newBuilder().setDataId(9).setGeneration(1).build());
    assertThrows(IllegalStateException.class, () -> BackupCoverage.groups(cluster.snapshot()));
  }

  @Test
  void snapshotsThatAreDeletedFromManyLargeBackupsAreReportedAndThenForgotten() {
    create(b, 999);
    enable();
    List<String> ofOneVolume = new ArrayList<>();
    for (int run = 0; run < 9; run++) {
      backUp();
      StoredBackup latest = BackupCatalog.latest(cluster.snapshot()).orElseThrow();
      ofOneVolume.add(latest.getVolumes(0).getSnapshot().getId());
    }
    ofOneVolume.forEach(repository::remove);
    assertContains("9 of its snapshots were deleted", backUp().getMessage());
    assertTrue(IntStream.range(0, 5).anyMatch(run -> backUp().getPhase() == Phase.DONE));
  }

  @Test
  void repositoryWithTooManySnapshotsCausesAWarningWhileANodeCanStillListIt() {
    enable();
    IntStream.range(0, 24_996).forEach(i -> repository.put("f%019x".formatted(i), false));
    assertEquals(List.of(), backUp().getNotesList());
    assertContains("has 25002 snapshots", String.join("\n", backUp().getNotesList()));
    BackupJobStatus listing = BackupJobStatus.newBuilder().putAllListed(repository).build();
    assertTrue(listing.getSerializedSize() * 1.25 < AgentMethod.ANSWER_BYTES_MAX);
  }

  @Test
  void eightyVolumesAreRestoredTogether() {
    List<String> names = create(b, 80);
    enable();
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().addAllNames(names).build()));
    assertEquals(80, operation().getWork().getRestoresCount());
    accept(VolumeRestores.freeze(steps()));
    install();
    assertEquals(Phase.DONE, operation().getPhase());
  }
}
