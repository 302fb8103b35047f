package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.remedy.Follows;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.control.csi.ClusterVolumeControl;
import dev.swarm.core.progress.ClusterVolumeProgress;
import dev.swarm.core.report.health.ProblemKind;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.Volume;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the remedies for cluster volumes. */
class ClusterVolumeRemedyTest extends ClusterVolumeScenario {
  @Test
  @Repairs(ProblemKind.CLUSTER_VOLUME_FAILING)
  void volumeThatTheDriverRefusesToCreateIsRemoved() {
    withPlugins(() -> {
      run("fault fail-volume --for=60s pg\nswarm volume create --driver=disks pg");
      repair(Remedy::run);
      run("sleep 60s");
      assertTrue(simulation.disks().named("pg").isEmpty());
    });
  }

  @Test
  @Repairs(ProblemKind.CLUSTER_VOLUME_FAILING)
  void volumeThatTheDriverRefusesToDeleteIsForgotten() {
    withPlugins(() -> {
      run(
          "swarm volume create --driver=disks pg\n"
              + "sleep 2s\n"
              + "fault fail-volume --for=60s pg\n"
              + "swarm volume rm pg");
      repair(Remedy::run);
      assertTrue(simulation.disks().named("pg").isPresent());
    });
  }

  @Test
  @Follows({
    "ClusterVolumeProgress: until you remove the volume",
    "ClusterVolumeProgress: forget the volume"
  })
  void adviceOfFailedCreationAndRemovalEndsTheRetries() {
    withPlugins(() -> {
      run("fault fail-volume --for=30s pg\nswarm volume create --driver=disks pg\nsleep 2s");
      Volume refused = listed().orElseThrow();
      remedy(ClusterVolumeProgress.ofCreation(refused, listed()).getMessage()).run();
      assertEquals(Optional.empty(), listed());

      run("sleep 30s\nswarm volume create --driver=disks pg\nsleep 2s");
      run("fault fail-volume --for=10s pg\nswarm volume rm pg\nsleep 2s");
      remedy(ClusterVolumeProgress.ofRemoval(listed()).getMessage()).run();
      assertEquals(Optional.empty(), listed());
    });
  }

  @Test
  @Follows("Disks: is in use elsewhere")
  void diskThatCouldNotBeAttachedIsKeptEvenAfterItsRelease() {
    withPlugins(() -> {
      Set<String> machines = diskOfOtherSwarm();
      run("swarm service create --name=db %spg db:0 serve &\nsleep 10s".formatted(MOUNT));
      run("swarm service rm db\nidle");
      machines.clear();

      remedy(attempt("swarm volume rm pg").error()).run();

      assertEquals(Optional.empty(), listed());
      assertTrue(simulation.disks().named("pg").isPresent());
    });
  }

  @Test
  @Repairs(ProblemKind.CLUSTER_VOLUME_FAILING)
  void deletionThatFindsTheDiskInUseIsNotRepeated() {
    withPlugins(() -> {
      Set<String> machines = diskOfOtherSwarm();
      run("swarm volume rm pg\nsleep 5s");
      machines.clear();
      run("sleep 60s");

      String failure = ClusterVolumeProgress.ofRemoval(listed()).getMessage();
      assertTrue(failure.contains("in use elsewhere"), failure);
      repair(Remedy::run);
      assertTrue(simulation.disks().named("pg").isPresent());
    });
  }

  private Optional<Volume> listed() {
    return ClusterVolumeControl.list(state(), ListVolumesRequest.getDefaultInstance())
        .getVolumesList()
        .stream()
        .findFirst();
  }

  @Test
  @Repairs(ProblemKind.CLUSTER_VOLUME_STRANDED)
  void belowLevel12DrainOfTheLostNodeReleasesItsVolume() {
    withPlugins("--feature-level=11", () -> drainLostNode("--driver=shares"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--driver=disks", "--driver=shares"})
  @Repairs(ProblemKind.TASKS_WAITING)
  void drainOfTheLostNodeReleasesItsVolume(String driver) {
    withPlugins(() -> drainLostNode(driver));
  }

  private void drainLostNode(String driver) {
    SimWorkerHost lost = database(driver, "");
    run("fault power-off --for=120s " + lost);
    repair(remedy -> {
      remedy.run();
      awaitOn(otherWorker(lost), "db");
      assertTrue(state().down().contains(lost.nodeId()));
    });
  }

  @Test
  @Repairs(ProblemKind.CLUSTER_VOLUME_STRANDED)
  void removalOfANodeThatWasLostDuringItsDrainReleasesItsVolume() {
    withPlugins(() -> {
      SimWorkerHost lost = database("--driver=shares", "");
      run("fault power-off " + lost);
      lost.retire();
      run("swarm node update --availability=drain " + lost);
      repair(Remedy::run);
      assertEquals(otherWorker(lost), hostOf("db"));
      simulation.membership().reinstall(lost);
    });
  }
}
