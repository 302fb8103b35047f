package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.operation.backup.ExportPlanner;
import dev.swarm.v1.ExportPause;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeReference;
import org.junit.jupiter.api.Test;

class ExportPlannerTest extends MarkedVolumeScenario {
  private static ExportVolumeRequest.Builder export() {
    return ExportVolumeRequest.newBuilder().setVolume(VolumeReference.newBuilder().setName("data"));
  }

  private VolumeInvitation plan(ExportVolumeRequest.Builder request, NodeId node) {
    return ExportPlanner.invitation(cluster.snapshot(), request.build(), node).build();
  }

  @Test
  void exportPausesByDefaultWithoutBackupSettings() {
    ExportPause pause = plan(export(), a).getPause();

    assertEquals(DefaultImage.RESTIC.reference(), pause.getImage());
    assertEquals(30, pause.getLimit().getSeconds());
    assertTrue(pause.getExpectsWriters());
  }

  @Test
  void noWriterIsExpectedOnAnOldCopyOrForAStoppedService() {
    move(a, b);
    assertFalse(plan(export(), a).getPause().getExpectsWriters());

    cluster.submit(replicas(DB, 0));
    assertFalse(plan(export(), b).getPause().getExpectsWriters());
  }

  @Test
  void liveAndStoppedExportsDoNotPauseAndExcludeEachOther() {
    assertFalse(plan(export().setLive(true), a).hasPause());
    assertFalse(plan(export().setStopWriters(true), a).hasPause());
    assertTrue(
        ExportPlanner.refusal(export().setLive(true).setStopWriters(true).build()).isPresent());
  }
}
