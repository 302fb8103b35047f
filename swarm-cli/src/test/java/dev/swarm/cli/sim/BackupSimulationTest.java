package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Injects a fault into one phase. The simulation then checks that the writer runs with its data.
 */
@ExtendWith(QuietLog.class)
class BackupSimulationTest {
  private Simulation simulation = cluster(1);

  private static Simulation cluster(int workers) {
    return new Simulation(Script.of("cluster --seed=1 --managers=3 --workers=" + workers).setup());
  }

  @ParameterizedTest
  @CsvSource({
    "backup run, SAVING_VOLUMES, store, FAILED",
    "backup run, SAVING_VOLUMES, daemon, DONE",
    "backup run, SAVING_VOLUMES, leader, DONE",
    "backup run, SAVING_STATE, store, FAILED",
    "backup run, SAVING_STATE, leader, DONE",
    "volume restore data, INSTALLING, store, FAILED",
    "volume restore data, INSTALLING, daemon, DONE",
    "volume restore data, INSTALLING, leader, DONE"
  })
  void operationEndsTruthfullyAndReleasesTheWriter(
      String command, Phase phase, String fault, Phase outcome) {
    simulation.simulate(() -> {
      enable();
      simulation.start("swarm " + command);
      await(phase);
      switch (fault) {
        case "store" -> simulation.repository().fails = _ -> operation().getPhase() == phase;
        case "daemon" -> simulation.start("fault crash --for=1s host-0");
        default -> simulation.start("fault crash --for=20s " + simulation.raft().leaderId());
      }
      await(outcome);
      assertEquals(0, VolumeOperations.all(simulation.invariants().newest()).count());
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writerOfAHalfInstalledGroupWaitsUntilTheRestoreIsRepeated(boolean repeats) {
    simulation = cluster(2);
    simulation.simulate(() -> {
      enable("--mount=target=/log,source=log --reschedule-after=5s");
      run("fault power-off --for=60s " + writers().getFirst() + "\nsleep 45s");
      SimWorkerHost refuge = writers().getFirst();

      simulation.repository().failsBetweenVolumes = _ -> true;
      run("swarm volume restore data");
      assertTrue(operation().getMessage().contains("the disk is full"), operation()::toString);
      run("fault crash --for=2s " + refuge + " " + simulation.raft().leaderId() + "\nsleep 60s");
      assertEquals(List.of(), writers());

      if (repeats) {
        simulation.repository().failsBetweenVolumes = _ -> false;
        run("swarm volume restore data --node=" + refuge + "\nidle");
        assertEquals("Restored volume data, log.", operation().getMessage());
        assertEquals(List.of(refuge), writers());
      }
    });
  }

  @Test
  void repositoryMovesDespiteANewLeader() {
    simulation.simulate(() -> {
      enable();
      String moved =
          BackupReport.status(simulation.invariants().newest(), "")
              .getSettings()
              .getRepository()
              .replace("//store", "//other");
      simulation.start("swarm backup update --repository=" + moved);
      await(Phase.OPENING);
      simulation.start("fault crash --for=20s " + simulation.raft().leaderId());
      await(Phase.DONE);
      assertTrue(
          operation().getMessage().contains("now at s3:https://other/"), operation()::toString);
      run("swarm volume restore data");
      assertEquals("Restored volume data.", operation().getMessage());
    });
  }

  private List<SimWorkerHost> writers() {
    return simulation.hosts().stream().filter(host -> host.engine().isInUse("data")).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "leader"})
  void wholeRestoreStartsTheWriterOnANewMachineDespiteAFault(String fault) {
    simulation.simulate(() -> {
      enable();
      run("swarm service rm db\nfault replace host-0\nidle");
      String restore = BackupGenerator.restoreSwarm(simulation.setup());
      simulation.repository().fails = _ -> fault.equals("store");
      simulation.start(restore);
      await(Phase.INSTALLING);
      if (fault.equals("store")) {
        await(Phase.FAILED);
        assertEquals(List.of(), writers());
        simulation.repository().fails = _ -> false;
        simulation.start(restore);
      } else {
        simulation.start("fault crash --for=20s " + simulation.raft().leaderId());
      }
      await(Phase.DONE);
      Set<Container.Write> restored =
          simulation.hosts().getFirst().engine().data().getOrDefault("data", Set.of());
      assertFalse(restored.isEmpty());
      run("idle");
      assertEquals(simulation.hosts(), writers());
    });
  }

  @Test
  void wholeRestoreKeepsAChoiceThatOnlyABackupOfTheStateHas() {
    simulation = cluster(2);
    simulation.simulate(() -> {
      enable("--reschedule-after=5s");
      SimWorkerHost home = writers().getFirst();
      Set<Container.Write> original = Set.copyOf(home.engine().data().get("data"));
      run("fault power-off --for=25s " + home + "\nsleep 30s");
      SimWorkerHost refuge = writers().getFirst();
      Set<Container.Write> rejected = Set.copyOf(refuge.engine().data().get("data"));
      run("swarm volume resolve data\nswarm backup run");
      await(Phase.DONE);

      run("swarm volume resolve --keep=" + home + " data");
      await(Phase.DONE);
      assertTrue(operation().getMessage().contains("The state is saved"), operation()::toString);
      simulation.hosts().forEach(SimWorkerHost::retire);
      simulation.hosts().forEach(simulation.membership()::reinstall);
      run(BackupGenerator.restoreSwarm(simulation.setup()) + "\nidle");

      Set<Container.Write> restored = writers().getFirst().engine().data().get("data");
      assertFalse(Collections.disjoint(restored, original));
      assertTrue(Collections.disjoint(restored, rejected));
    });
  }

  @ParameterizedTest
  @EnumSource
  void wholeRestoreUsesNothingThatTheMachineHad(MachinePast past) {
    simulation.repository().pasts = List.of(past);
    simulation.simulate(() -> {
      run(
"""
swarm service create --name=agent --mode=global --mount=target=/data,source=local db:0 serve
swarm service create --name=late --replicas=0 --mount=target=/data,source=later db:0 serve
""");
      enable();
      Duration saved = simulation.elapsed();
      run("swarm service update --replicas=1 late\nidle\nfault rejoin host-0\nsleep 30s");
      Duration lost = simulation.elapsed();
      Predicate<Container.Write> unsaved =
          write -> write.at().compareTo(saved) > 0 && write.at().compareTo(lost) <= 0;
      assertEquals(Set.of("data", "later", "local"), volumesWith(unsaved));

      run(BackupGenerator.restoreSwarm(simulation.setup()) + "\nidle");

      assertEquals(Set.of(), volumesWith(unsaved));
      assertEquals(Set.of("data", "local"), volumesWith(write -> write.at().compareTo(saved) < 0));
      assertEquals(simulation.hosts(), writers());
    });
  }

  private Set<String> volumesWith(Predicate<Container.Write> which) {
    return simulation.hosts().getFirst().engine().data().values().stream()
        .flatMap(Set::stream)
        .filter(which)
        .map(Container.Write::volume)
        .collect(Collectors.toSet());
  }

  @Test
  void halfInstalledGroupStaysUnusedAfterARejoinUntilTheOperatorAcceptsIt() {
    simulation = cluster(2);
    simulation.simulate(() -> {
      enable("--mount=target=/log,source=log --reschedule-after=5s");
      run("fault power-off --for=60s " + writers().getFirst() + "\nsleep 45s");
      SimWorkerHost refuge = writers().getFirst();
      simulation.repository().failsBetweenVolumes = _ -> true;
      run("swarm volume restore data\nfault rejoin " + refuge + "\nsleep 40s");
      assertFalse(writers().contains(refuge));

      run(
          "swarm volume resolve --keep=%1$s data\nswarm volume resolve --keep=%1$s log\nidle"
              .formatted(refuge));
      assertEquals(List.of(refuge), writers());
    });
  }

  @Test
  void restoredSwarmBacksUpInANewRepository() {
    simulation.simulate(() -> {
      enable();
      run("swarm backup\nswarm restore\nidle\nswarm restore --finish\nidle");
      simulation.start("swarm backup enable s3:https://store/second");
      await(Phase.SAVING_VOLUMES);
      await(Phase.DONE);
    });
  }

  @Test
  void forcedClusterCancelsItsBackupAndContinuesInANewRepository() {
    simulation.simulate(() -> {
      enable();
      simulation.start("swarm backup run");
      await(Phase.SAVING_STATE);
      run("swarm init --force-new-cluster " + simulation.raft().leaderId() + "\nidle");
      await(Phase.FAILED);
      simulation.start("swarm backup enable s3:https://store/second");
      await(Phase.DONE);
    });
  }

  @Test
  void demotedLeaderHandsOverDuringABackup() {
    simulation =
        new Simulation(
            Script.of("cluster --seed=1 --managers=2 --workers=1 --role-changes").setup());
    simulation.simulate(() -> {
      enable();
      simulation.start("swarm backup run");
      await(Phase.SAVING_VOLUMES);
      SimReplicatedLog leader = simulation.raft().leaderOf(0).orElseThrow();
      simulation.start("swarm node demote " + leader.id());
      while (simulation.raft().leads(leader.manager())) {
        simulation.runFor(Duration.ofMillis(1));
      }
      // An entry that only the demoted leader has must not win it the election.
      leader.copy().append(new SimRaftStorage.Entry(new byte[0], simulation.raft().term()));
      while (simulation.raft().leaderId().isEmpty()) {
        simulation.runFor(Duration.ofMillis(1));
      }
      assertFalse(simulation.raft().leads(leader.manager()));
      await(Phase.DONE);
    });
  }

  private void enable(String... flags) {
    simulation.repository().fails = _ -> false;
    run(
        """
        swarm service create --name=db --mount=target=/data,source=data %s db:0 serve
        idle
        swarm backup enable s3:https://store/bucket
        """
            .formatted(String.join(" ", flags)));
    await(Phase.DONE);
  }

  private void run(String lines) {
    Script.of("cluster\n" + lines).steps().forEach(new ScriptRunner(simulation)::run);
  }

  private BackupOperation operation() {
    return BackupReport.status(simulation.invariants().newest(), "").getOperation();
  }

  private void await(Phase phase) {
    while (operation().getPhase() != phase) {
      assertTrue(simulation.elapsed().toMinutes() < 3, () -> phase + " is missing: " + operation());
      simulation.runFor(Duration.ofMillis(5));
    }
  }
}
