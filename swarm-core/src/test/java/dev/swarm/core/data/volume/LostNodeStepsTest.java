package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.data.volume.HostPathBackupTest.Way;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.v1.HostPathContent;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks which data the steps for a Down node restore. All services start on node a. */
class LostNodeStepsTest extends BackupScenario {
  private static final String PATH = "/srv/shop/data";

  @ParameterizedTest
  @EnumSource
  void savedHostPathIsRestoredOnceAndThenNothingIsGivenUp(Way way) {
    start(way.saved());
    enable();
    lose(a);
    assertContains("'swarm volume restore " + PATH + "'", remedy());

    beginRestore(PATH);
    install();
    cluster.run();

    assertFalse(remedy().contains(PATH), remedy());
  }

  @ParameterizedTest
  @EnumSource
  void unsavedHostPathIsNamedAsGivenUp(Way way) {
    enable();
    start(way.spec());
    lose(a);

    assertTrue(remedy().matches(".*gives up its copy of [^:]*host path " + PATH + ".*"), remedy());
  }

  @ParameterizedTest
  @EnumSource
  void hostPathThatIsExcludedFromBackupsIsNamedAsGivenUp(Way way) {
    start(label(way.spec(), BackupPathsLabel.KEY, PATH + "=off"));
    enable();
    lose(a);

    assertContains("gives up its copy of host path " + PATH, remedy());
  }

  @Test
  void perNodeVolumeIsNotRestoredBecauseThatRevertsTheOtherNodes() {
    cluster.submit(volume(global("agent"), "cache"));
    cluster.run();
    enable();
    lose(a);

    assertContains("gives up its copy of volume cache", remedy());
    assertFalse(remedy().contains("restore cache"), remedy());
  }

  private String remedy() {
    return Diagnoses.of(cluster).problems().stream()
        .filter(ProblemKind.NODE_DOWN::matches)
        .findFirst()
        .orElseThrow()
        .getRemedy();
  }

  private void start(ServiceSpec spec) {
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.PAUSE));
    cluster.submit(spec);
    survey(HostPathContent.PATH_MISSING);
    assertRunOn(a, "pg");
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.ACTIVE));
  }
}
