package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupStop;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupStopTest extends BackupScenario {
  @BeforeEach
  void labelVolume() {
    cluster.submit(labelled(DB, "stop"));
    cluster.run();
    enable();
  }

  private BackupStop stop() {
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    accept(steps().advance(Phase.SAVING_VOLUMES));
    BackupStop stop = new BackupStop(steps(), BackupCoverage.groups(cluster.snapshot()).getFirst());
    accept(stop.begin());
    return stop;
  }

  @ParameterizedTest
  @ValueSource(strings = {"saved", "regrouped", "failed", "disabled", "restore"})
  void tasksStartAgainHoweverTheUploadEnds(String ending) {
    BackupStop stop = stop();
    assertWaits("db", "backed up");
    switch (ending) {
      case "saved" -> accept(stop.end());
      case "regrouped" -> accept(steps().volumesSaved(List.of()));
      case "failed" -> accept(steps().fail("the store is full"));
      case "disabled" -> accept(BackupControl.disable());
      default ->
          accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName("data").build()));
    }
    assertRunOn(a, "db");
  }

  @Test
  void stopOverridesTheLabelOfAnotherMount() {
    cluster.submit(labelled(reading(replicated("reader", 1), "data"), "off"));
    assertTrue(stop().isNeeded());
  }

  @Test
  void olderNodeKeepsItsTasks() {
    featureLevel(a, FeatureLevel.MINIMUM - 1);
    assertContains("upgrade", stop().obstacle(cluster.snapshot()).orElseThrow());
    assertRunOn(a, "db");
  }

  @Test
  void incompleteBackupThatStoppedTasksIsNotRetried() {
    lostImages = List.of("shop-web");
    assertEquals(Phase.FAILED, backUp().getPhase());
    assertEquals(
        BackupTargets.next(status().getSettings(), cluster.now()),
        BackupControl.due(cluster.snapshot()).orElseThrow());
  }
}
