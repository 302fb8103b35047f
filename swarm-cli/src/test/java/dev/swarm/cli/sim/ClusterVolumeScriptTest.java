package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.SimCsiHost.Bind;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.DriverCall;
import docker.swarmkit.v1.Mount;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs fixed scripts with cluster volumes. The simulation checks the data and the mounts. */
class ClusterVolumeScriptTest extends ClusterVolumeScenario {
  @Test
  void drainReleasesThenDetachesThenAttaches() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "--update-order=start-first");
      assertEquals(List.of("CREATE", "ATTACH " + home), newCalls());

      run("idle\nswarm whatif --drain=%1$s\nswarm node drain --wait %1$s\nidle".formatted(home));

      assertEquals(
          List.of("RELEASE " + home, "DETACH " + home, "ATTACH " + hostOf("db")), newCalls());
    });
  }

  @Test
  void nodeThatLostPowerIsDetachedAndReleasesTheVolumeWhenItReturns() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "--reschedule-after=30s");
      calls.clear();
      lose(home, "power-off --for=65s");
      run("sleep 27s");
      assertEquals(List.of(), newCalls());
      run("sleep 10s");
      assertEquals(List.of("DETACH " + home, "ATTACH " + hostOf("db")), newCalls());
      run("sleep 30s");

      assertEquals(List.of("RELEASE " + home), newCalls());
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"power-off --for=20s", "partition --for=20s", "restart-engine", "disable-plugins"})
  void volumeStaysAttachedIfItsNodeReturnsInTime(String fault) {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "");
      calls.clear();

      run("fault %s %s\nsleep 35s\nswarm service update --force db".formatted(fault, home));

      assertEquals(home, hostOf("db"));
      assertEquals(List.of(), newCalls());
    });
  }

  @Test
  void partitionedTaskLosesItsDiskAndGetsANewMountAfterItsReturn() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "--reschedule-after=30s");
      lose(home, "partition --for=60s");
      run("sleep 37s");
      assertEquals(otherWorker(home), hostOf("db"));
      assertEquals(1, home.engine().running().size());
      run("sleep 25s\nswarm node drain --wait " + otherWorker(home));

      awaitOn(home, "db");
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {SimDiskService.DISKS, SimDiskService.SHARES})
  void partitionedTaskWithOnDisconnectStopsBeforeTheVolumeLeaves(String driver) {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=" + driver, "--on-disconnect=stop=40s");
      calls.clear();

      lose(home, "partition --for=100s");
      run("sleep 60s");
      assertEquals(List.of(), newCalls());
      run("sleep 15s");

      assertEquals(otherWorker(home), hostOf("db"));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "restart", "pause"})
  void taskWithOnDisconnectEndsBeforeTheVolumeLeavesEvenWithoutItsDaemon(String fault) {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=shares", "--on-disconnect=stop=10s");

      run("fault %s --for=200s %s\nsleep 150s".formatted(fault, home));

      assertEquals(otherWorker(home), hostOf("db"));
      assertEquals(Set.of(), home.engine().running());
    });
  }

  @Test
  void taskWithOnDisconnectSurvivesARestartOfItsDaemon() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=shares", "--on-disconnect=stop=10s");
      Set<String> running = home.engine().running();

      run("fault restart --for=5s %s\nsleep 90s".formatted(home));

      assertEquals(running, home.engine().running());
    });
  }

  @ParameterizedTest
  @CsvSource({
    "shares, sleep 1s",
    "shares, client task rm db",
    "disks, sleep 1s",
    "disks, client task rm db"
  })
  void volumeStaysWithAPartitionedWriter(String driver, String step) {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=" + driver, "");

      lose(home, "partition --for=70s");
      run(step + "\nsleep 45s");

      assertEquals(home, hostOf("db"));
    });
  }

  @Test
  void newLeaderRepeatsEachInterruptedCall() {
    withPlugins(() -> {
      Set<DriverCall.Kind> interrupted = EnumSet.noneOf(DriverCall.Kind.class);
      simulation.disks().onCall =
          call -> {
            calls.add(call);
            if (interrupted.add(call.getKind())) {
              simulation.start("fault crash --for=1s " + simulation.raft().leaderId());
            }
          };

      SimWorkerHost home = database("--driver=disks", "");
      run("swarm node drain --wait " + home);
      awaitOn(otherWorker(home), "db");
      run("idle\nswarm service rm db\nidle\nswarm volume rm pg\nidle");

      assertTrue(simulation.disks().named("pg").isEmpty());
      assertTrue(ClusterVolumes.named(state(), "pg").isEmpty());
      assertEquals(5, interrupted.size());
      for (DriverCall.Kind kind : interrupted) {
        assertTrue(calls.stream().filter(call -> call.getKind() == kind).count() > 1, kind::name);
      }
    });
  }

  @Test
  void slowVolumeDelaysNoOther() {
    withPlugins(() -> {
      run(
          """
          swarm volume create --driver=disks slow
          sleep 2s
          fault hang-volume --for=40s slow
          swarm service create --name=late --constraint=node.hostname==host-3 %1$sslow late:0 serve &
          sleep 2s
          swarm volume create --driver=disks fast
          swarm service create --name=db --constraint=node.hostname==host-3 %1$sfast db:0 serve
          """
              .formatted(MOUNT));

      assertEquals(host(3), hostOf("db"));
      assertEquals(List.of(), hostsOf("late"));
      awaitOn(host(3), "late");
    });
  }

  @Test
  void replicasReturnToTheirOwnVolumesOfAGroup() {
    withPlugins(() -> {
      List.of("a", "b", "c", "d")
          .forEach(name -> run("swarm volume create --driver=disks --group=pool " + name));
      run("swarm service create --name=db --replicas=3 " + MOUNT + "group:pool db:0 serve");
      Map<Long, String> before = disksBySlot();
      assertEquals(3, Set.copyOf(before.values()).size());

      run(
          """
          swarm service update --image=db:1 --update-parallelism=0 db
          swarm node drain --wait %s
          swarm service update --replicas=0 db
          idle
          swarm service update --replicas=3 db
          """
              .formatted(hostsOf("db").getFirst()));

      assertEquals(before, disksBySlot());
    });
  }

  private Map<Long, String> disksBySlot() {
    return mountsOf("db").collect(Collectors.toMap(bind -> bind.task().getSlot(), Bind::diskId));
  }

  @Test
  void drainMovesAllUsersOfASingleNodeVolumeTogether() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks --sharing=all", "");
      run(
          "swarm service create --name=web --replicas=2 --constraint=node.labels.zone!=b %spg,readonly web:0 serve"
              .formatted(MOUNT));

      run("idle\nswarm whatif --drain=%1$s\nswarm node drain --wait %1$s\nidle".formatted(home));

      assertEquals(otherWorker(home), hostOf("db"));
      assertEquals(List.of(otherWorker(home), otherWorker(home)), hostsOf("web"));
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--driver=disks",
        "--driver=shares",
        "--driver=disks --scope=multi --sharing=onewriter"
      })
  void restoredSwarmTakesTheVolumeFromANodeThatItsRecordLacks(String volumeFlags) {
    withPlugins(() -> {
      SimWorkerHost home = database(volumeFlags, "");
      SimWorkerHost later = otherWorker(home);
      run("swarm backup swarm.backup\nswarm node drain --wait " + home + "\nidle");
      later.engine().ignoreStops();

      run("swarm restore swarm.backup\nsleep 10s\nswarm restore --finish\nsleep 10s");
      assertEquals(later, hostOf("db"));
      assertEquals(List.of(), home.engine().binds().toList());
      later.engine().killContainers();

      assertTrue(await(() -> !hostsOf("db").isEmpty()));
    });
  }

  @Test
  void volumeThatIsCreatedAgainAfterARestoreIsUnmountedBeforeItsDetach() {
    withPlugins(() -> {
      run("swarm backup swarm.backup");
      SimWorkerHost home = database("--driver=disks", "");
      run("swarm restore swarm.backup\nsleep 10s\nswarm volume create --driver=disks pg");
      assertTrue(ClusterVolumes.named(state(), "pg").isEmpty());
      run("swarm restore --finish");
      run("swarm node update --availability=pause " + home);

      assertEquals(otherWorker(home), database("--driver=disks", ""));
    });
  }

  @Test
  void drillMakesNoCall() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "");
      calls.clear();
      becomeDrill();

      run(
          "swarm volume create --driver=disks other\nswarm node update --availability=drain "
              + home
              + "\nsleep 40s");

      assertEquals(List.of(), newCalls());
      apply(List.of(new Change.Remove(StoredKinds.BACKUPS, BackupObject.PLAN_ID)));
      awaitOn(otherWorker(home), "db");
    });
  }

  @Test
  void drillForgetsARemovedVolumeAndKeepsItsDisk() {
    withPlugins(() -> {
      run("swarm volume create --driver=disks pg\nidle");
      becomeDrill();

      run("swarm volume rm pg");

      assertTrue(ClusterVolumes.named(state(), "pg").isEmpty());
      apply(List.of(new Change.Remove(StoredKinds.BACKUPS, BackupObject.PLAN_ID)));
      run("idle");
      assertTrue(simulation.disks().named("pg").isPresent());
    });
  }

  private void becomeDrill() {
    BackupData.Builder plan = BackupData.newBuilder();
    plan.getPlanBuilder().setDrill(true);
    apply(
        List.of(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, plan.build()))));
  }

  @Test
  void restoreDoesNotRepeatADeletion() {
    withPlugins(() -> {
      run(
          """
          swarm volume create --driver=shares pg
          idle
          fault fail-volume --for=20s pg
          swarm volume rm pg
          swarm backup swarm.backup
          swarm restore swarm.backup
          sleep 30s
          swarm restore --finish
          idle
          """);

      assertTrue(simulation.disks().named("pg").isPresent());
      assertFalse(ClusterVolumes.named(state(), "pg").orElseThrow().state().getPendingDelete());
    });
  }

  @Test
  void diskThatAnotherSwarmHasReleasedIsDeletedAfterItsAttachment() {
    withPlugins(() -> {
      Set<String> machines = diskOfOtherSwarm();
      run("swarm service create --name=db %spg db:0 serve &\nsleep 10s".formatted(MOUNT));
      machines.clear();
      assertTrue(await(() -> !hostsOf("db").isEmpty()));

      run("swarm service rm db\nidle\nswarm volume rm pg\nidle");

      assertTrue(simulation.disks().named("pg").isEmpty());
    });
  }

  @ParameterizedTest
  @CsvSource({"single, all", "single, onewriter", "multi, all"})
  void readerSharesTheWritersPublication(String scope, String sharing) {
    withPlugins(() -> {
      SimWorkerHost home =
          database("--driver=disks --scope=%s --sharing=%s".formatted(scope, sharing), "");

      run(
          "swarm service create --name=web --constraint=node.hostname==%s %spg,readonly web:0 serve"
              .formatted(home, MOUNT));

      assertEquals(mountOf("db").getSource(), mountOf("web").getSource());
      assertTrue(mountOf("web").getReadonly());
    });
  }

  @Test
  void readerOfAMultiNodeVolumeWithOneWriterGetsAReadOnlyPublication() {
    withPlugins(() -> {
      database("--driver=disks --scope=multi --sharing=onewriter", "");

      run("swarm service create --name=web %spg,readonly web:0 serve".formatted(MOUNT));

      assertTrue(mountOf("web").getSource().endsWith("/ro"));
    });
  }

  private Mount mountOf(String service) {
    return mountsOf(service).findFirst().orElseThrow().task().getSpec().getContainer().getMounts(0);
  }

  @Test
  void formerNodeOfAMachineIsDetachedBeforeItsNewNodeIsAttached() {
    withPlugins(() -> {
      SimWorkerHost home =
          database("--driver=disks --scope=multi --sharing=all", "--reschedule-after=0s");
      String former = home.nodeId().value();
      run("swarm node update --availability=pause " + otherWorker(home));
      home.retire();
      simulation.membership().reinstall(home);
      awaitOn(home, "db");

      run("swarm node rm --force " + former + "\nidle");

      assertEquals(home, hostOf("db"));
    });
  }

  @Test
  void lostWriterOfASharedVolumeIsNotReportedAsInTheWay() {
    withPlugins(() -> {
      SimWorkerHost home =
          database(
              "--driver=shares --scope=multi --sharing=all",
              "--label=dev.swarm.multiple-writers=true");

      lose(home, "power-off --for=65s");
      run("fault hang-volume --for=45s pg\nsleep 40s");

      assertEquals(List.of(), hostsOf("db"));
      assertFalse(
          problems().stream()
              .map(ProblemKind::of)
              .anyMatch(ProblemKind.CLUSTER_VOLUME_STRANDED::equals));
    });
  }

  @Test
  void controllerCallIsNotQueuedBehindAHangingOne() {
    withPlugins(() -> {
      run("fault hang-volume --for=20s pg\nswarm volume create --driver=disks pg\nsleep 1s");
      SimWorkerHost first =
          host(simulation.manager(simulation.raft().leaderId()).orElseThrow().index());
      simulation.hosts().stream()
          .filter(host -> host != first)
          .forEach(host -> run("fault disable-plugins --for=30s " + host));

      run("sleep 1s\nfault election managers\nsleep 12s");

      assertTrue(
          ClusterVolumes.named(state(), "pg")
              .orElseThrow()
              .state()
              .getError()
              .contains("still in progress"));
    });
  }

  @Test
  void drainOfAVolumeStopsItsTaskAlsoOnADownNode() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks", "");

      lose(home, "partition --for=25s");
      run("swarm volume update --availability=drain pg\nsleep 30s");

      assertEquals(List.of(), hostsOf("db"));
      assertEquals(Set.of(), simulation.disks().named("pg").orElseThrow().attachedTo);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"host-3", "host-4"})
  void freeVolumeGoesToTheNodeThatItsOtherServiceNeeds(String node) {
    withPlugins(() -> {
      run(
          """
          swarm volume create --driver=disks --sharing=all pg
          swarm service create --name=logs --constraint=node.hostname==%3$s %2$s logs:0 serve
          swarm service create --name=both --replicas=0 %1$spg %2$s both:0 serve
          swarm service create --name=db %1$spg db:0 serve
          swarm service update --replicas=1 both
          """
              .formatted(MOUNT, "--mount=target=/logs,source=logs", node));

      assertEquals(node, hostOf("db").toString());
      assertEquals(node, hostOf("both").toString());
    });
  }

  @Test
  void localVolumeDoesNotMoveAwayFromAClusterVolumeThatMustStay() {
    withPlugins(() -> {
      SimWorkerHost home = database("--driver=disks --sharing=all", "");
      run(
          "swarm service create --name=both %spg --mount=target=/logs,source=logs both:0 serve"
              .formatted(MOUNT));

      run("swarm volume move logs %s &\nsleep 20s".formatted(otherWorker(home)));

      assertEquals(home, hostOf("both"));
    });
  }

  @Test
  void taskWhoseVolumesAreOnTwoNodesNamesBoth() {
    withPlugins(() -> {
      run(
          """
          swarm volume create --driver=disks --sharing=all pg
          swarm service create --name=db --constraint=node.hostname==host-3 %1$spg db:0 serve
          swarm service create --name=logs --constraint=node.hostname==host-4 %2$s logs:0 serve
          swarm service create --name=both %1$spg %2$s both:0 serve &
          sleep 5s
          """
              .formatted(MOUNT, "--mount=target=/logs,source=logs"));

      assertEquals(
          List.of(
              "waiting for node host-4, which has volume logs, but cluster volume pg is in use"
                  + " on node host-3"),
          state().tasks().stream()
              .map(task -> task.status().err())
              .filter(error -> !error.isEmpty())
              .toList());
    });
  }

  @Test
  void globalTaskDoesNotRestartAloneAfterAPowerLoss() {
    withPlugins(() -> {
      run("swarm volume create --driver=shares pg");
      run(
          "swarm service create --name=db --mode=global --constraint=node.hostname==host-3 %spg db:0 serve"
              .formatted(MOUNT));

      run("fault power-off --for=5s host-3\nfault partition --for=90s host-3\nsleep 85s");

      assertFalse(hostsOf("db").contains(host(3)));
    });
  }
}
