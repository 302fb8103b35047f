package dev.swarm.cli.sim;

import static dev.swarm.cli.sim.Feature.BAD_VERSIONS;
import static dev.swarm.cli.sim.Feature.CANARIES;
import static dev.swarm.cli.sim.Feature.CA_ROTATIONS;
import static dev.swarm.cli.sim.Feature.CLIENTS;
import static dev.swarm.cli.sim.Feature.DRAINS;
import static dev.swarm.cli.sim.Feature.DRILL;
import static dev.swarm.cli.sim.Feature.ELECTIONS;
import static dev.swarm.cli.sim.Feature.JOBS;
import static dev.swarm.cli.sim.Feature.MANAGER_CRASHES;
import static dev.swarm.cli.sim.Feature.MANAGER_PARTITIONS;
import static dev.swarm.cli.sim.Feature.NODE_UPDATES;
import static dev.swarm.cli.sim.Feature.ON_DISCONNECT;
import static dev.swarm.cli.sim.Feature.PARTITIONS;
import static dev.swarm.cli.sim.Feature.PLACEMENT;
import static dev.swarm.cli.sim.Feature.POWER_LOSSES;
import static dev.swarm.cli.sim.Feature.PUSHED_IMAGES;
import static dev.swarm.cli.sim.Feature.ROLE_CHANGES;
import static dev.swarm.cli.sim.Feature.SCHEDULES;
import static dev.swarm.cli.sim.Feature.SERVICES;
import static dev.swarm.cli.sim.Feature.SLOW_DISKS;
import static dev.swarm.cli.sim.Feature.SLOW_SHUTDOWNS;
import static dev.swarm.cli.sim.Feature.SLOW_STARTS;
import static dev.swarm.cli.sim.Feature.STACKS;
import static dev.swarm.cli.sim.Feature.TASKS_FAIL;
import static dev.swarm.cli.sim.Feature.VOLUMES;
import static dev.swarm.cli.sim.Feature.VOLUME_COMMANDS;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the simulator's checks: generated runs must expose each deliberate bug. */
@ExtendWith(QuietLog.class)
class InjectedBugTest {
  private static final int SEEDS = 200;

  @FullSuiteOnly
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {
        "UNCONFIRMED_LEASE",
        "INVENTED_CONFLICT",
        "CONFLICT_MOVED",
        "RESTARTS_END_EARLY",
        "SILENT_DRAIN",
        "PREVIEW_IGNORES_OPTIONS",
        "DRAIN_LEAVES_VOLUME",
        "DRAIN_LEAVES_PATH",
        "PARTITIONED_WRITER_REPLACED",
        "WRITER_STARTS_FIRST",
        "WRITER_SCALED",
        "UNMOUNT_UNCHECKED",
        "DETACH_SKIPPED",
        "DETACH_WITHOUT_NODE",
        "UNSTAGE_SKIPPED",
        "EARLY_DETACH",
        "MOUNT_REMEMBERED",
        "OLD_MOUNT_KEPT",
        "HASTY_GRANT"
      })
  void generatedRunsDetectTheBug(InjectedBug bug) {
    for (int tried = 0; tried < SEEDS; tried++) {
      long seed = (firstSeed(bug) - 1L + tried) % SEEDS + 1;
      if (SimulationFailure.of(() -> simulate(seed, bug))
          .filter(failure -> failure.violation().contains(bug.violation()))
          .isPresent()) {
        System.out.println(bug + " is found by seed " + seed);
        return;
      }
    }
    throw new AssertionError(bug + " was not found");
  }

  /** These bugs show only when the time to converge has run out, which is cheap in a small run. */
  @ParameterizedTest
  @EnumSource(names = {"INVENTED_CONFLICT", "RESTARTS_END_EARLY"})
  void replicaThatIsNotRestartedFailsToConverge(InjectedBug bug) {
    Script script =
        Script.of(
            """
            cluster --seed=1
            swarm service create --name=db --restart-max-attempts=2 \
            --mount=target=/data,source=data db:0 crash
            """);
    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class, () -> new Simulation(script.setup(), bug).simulate(script));
    assertTrue(failure.violation().contains(bug.violation()), failure::getMessage);
    new Simulation(script.setup()).simulate(script);
  }

  @ParameterizedTest
  @CsvSource({
    "DETACH_SKIPPED, disks, swarm node drain --wait HOME",
    "DETACH_WITHOUT_NODE, disks, swarm node drain --wait HOME",
    "UNSTAGE_SKIPPED, disks, swarm node drain --wait HOME",
    "EARLY_DETACH, shares, fault partition --for=20s HOME",
    "MOUNT_REMEMBERED, disks, fault restart-engine HOME",
    "OLD_MOUNT_KEPT, disks, fault partition --for=45s HOME; sleep 60s; swarm service update"
        + " --constraint-add=node.hostname==HOME db",
    "HASTY_GRANT, shares, fault partition --for=45s HOME"
  })
  void scriptDetectsTheBugOfClusterVolumes(InjectedBug bug, String driver, String steps) {
    Script script =
        Script.of(
            """
            cluster --seed=1 --workers=3 --manager-machines --cluster-volumes --feature-level=%d
            swarm volume create --driver=%s data
            swarm node update --availability=pause host-0
            swarm node update --availability=pause host-2
            swarm service create --name=db %s--mount=type=cluster,source=data,target=/data db:0 serve
            swarm node update --availability=active host-2
            %s
            sleep 45s
            """
                .formatted(
                    bug == InjectedBug.HASTY_GRANT ? 11 : 12,
                    driver,
                    bug == InjectedBug.OLD_MOUNT_KEPT ? "--reschedule-after=30s " : "",
                    steps.replace("HOME", "host-1").replace(';', '\n')));

    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class, () -> new Simulation(script.setup(), bug).simulate(script));

    assertTrue(failure.violation().contains(bug.violation()), failure::getMessage);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SILENT_DRAIN                | 11 | source=data                  | docker node update --availability=drain host-0
          DRAIN_LEAVES_VOLUME         | 12 | source=data                  | docker node update --availability=drain host-0
          DRAIN_LEAVES_PATH           | 12 | type=bind,source=/srv/db     | docker node update --availability=drain host-0
          PARTITIONED_WRITER_REPLACED | 12 | type=bind,source=/mnt/nfs/db | fault partition --for=60s host-0
          PARTITIONED_WRITER_REPLACED | 12 | source=nfs,volume-driver=local,volume-opt=type=nfs | fault partition --for=60s host-0
          WRITER_STARTS_FIRST         | 12 | source=data                  | docker service update --update-order=start-first --force db
          WRITER_SCALED               | 12 | source=data                  | docker service update --replicas=4 db
          WRITER_SCALED               | 12 | type=bind,source=/srv/db     | docker service update --replicas=4 db
          UNMOUNT_UNCHECKED           | 12 | source=data                  | swarm service update --mount-rm=/data db
          """)
  void scriptDetectsAMissingConsent(InjectedBug bug, int level, String mount, String step) {
    Script script =
        Script.of(
            """
            cluster --seed=1 --feature-level=%d
            swarm node update --availability=pause host-1
            swarm service create --name=db --mount=target=/data,%s db:0 serve
            swarm node update --availability=active host-1
            idle
            %s
            """
                .formatted(level, mount, step));
    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class, () -> new Simulation(script.setup(), bug).simulate(script));
    assertTrue(failure.violation().contains(bug.violation()), failure::getMessage);
    new Simulation(script.setup()).simulate(script);
  }

  @Test
  void scriptDetectsTheMoveOfAConflictingCopy() {
    Script script =
        Script.of(
            """
            cluster --seed=1 --workers=3 --feature-level=12
            swarm node update --availability=pause host-1
            swarm node update --availability=pause host-2
            swarm service create --name=db --mount=target=/data,source=data db:0 serve
            swarm node update --availability=active host-1
            swarm backup enable s3:https://store/bucket
            idle
            fault power-off --for=60s host-0
            sleep 20s
            swarm volume restore data
            sleep 60s
            swarm node update --availability=active host-2
            swarm volume move --from=host-0 data host-2
            """);
    Simulation faulty = new Simulation(script.setup(), InjectedBug.CONFLICT_MOVED);
    Simulation correct = new Simulation(script.setup());
    for (Simulation simulation : List.of(faulty, correct)) {
      simulation.repository().fails = _ -> false;
      simulation.repository().failsBetweenVolumes = _ -> false;
    }

    SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> faulty.simulate(script));
    assertTrue(failure.violation().contains(VolumeConflictInvariant.MOVED), failure::getMessage);
    correct.simulate(script);
  }

  private static void simulate(long seed, InjectedBug bug) {
    ScriptGenerator generator = new ScriptGenerator(seed, features(bug));
    new Simulation(generator.setup(), bug).judgedBy(bug.rules()).simulate(generator);
  }

  /** Returns where the search starts. An outdated value only costs time. */
  private static int firstSeed(InjectedBug bug) {
    return switch (bug) {
      case DOUBLE_RUN, JUDGED_BY_NEW_PERIOD, ADDRESS_USED_TWICE -> 5;
      case OVERLAPPING_REPLACEMENT -> 7;
      case UNEXPLAINED_MOVE, NO_LAST_PASS -> 14;
      case VOLUME_FORGOTTEN -> 50;
      case RESTORE_KEEPS_FILES -> 18;
      case SCHEDULE_OVERLAPS -> 31;
      case RUN_ID_OF_SERVICE -> 4;
      case UNCONFIRMED_READ -> 9;
      case DEAD_MANAGER -> 19;
      case DRAIN_UNPACED_AFTER_ELECTION -> 135;
      case DRAIN_LOST_IN_ELECTION -> 80;
      default -> 1;
    };
  }

  /** Returns the features that the bug needs, which shortens the search. */
  private static Set<Feature> features(InjectedBug bug) {
    return switch (bug) {
      case LOST_WRITE -> Set.of(SERVICES, MANAGER_CRASHES, SLOW_DISKS);
      case UNCONFIRMED_READ -> Set.of(CLIENTS, MANAGER_PARTITIONS);
      case NEEDED_IMAGE_COLLECTED -> Set.of(SERVICES, PUSHED_IMAGES);
      case ALERT_LOST, ALERT_NEVER_ENDS -> Set.of(Feature.ALERTS);
      case APPLY_KEEPS_OLD_SECRET,
          APPLY_REPEATS_OLD_ERROR,
          APPLY_HIDES_DIFFERENCE,
          APPLY_UNDOES_SCALING,
          APPLY_RESTARTS_TASKS,
          OLDER_BUILD_ROTATES_SECRET,
          CUSTOMER_SERVICE_OF_BUILD,
          REPLACEMENT_WITHOUT_UPDATE ->
          Set.of(Feature.APPLICATIONS);
      case DEAD_MANAGER -> Set.of(ROLE_CHANGES);
      case HASTY_ROTATION -> Set.of(CA_ROTATIONS, POWER_LOSSES);
      case HASTY_SUCCESSOR -> Set.of(SERVICES, ON_DISCONNECT, PARTITIONS);
      case EARLY_STOP_REPLY, OVERLAPPING_REPLACEMENT -> Set.of(SERVICES, VOLUMES, SLOW_SHUTDOWNS);
      case NO_RESCHEDULE_DELAY, SHUTDOWN_WITHOUT_ROOM, HOLD_ENDS_EARLY ->
          Set.of(SERVICES, VOLUMES, PARTITIONS);
      case NO_FAILOVER, JUDGED_BY_NEW_PERIOD -> Set.of(SERVICES, DRILL);
      case NO_VOLUME_AFFINITY, VOLUME_FORGOTTEN, UNEXPLAINED_MOVE ->
          Set.of(SERVICES, VOLUMES, NODE_UPDATES);
      case NO_HOST_PATH_AFFINITY -> Set.of(STACKS, Feature.HOST_PATHS);
      case RESTORE_KEEPS_FILES -> Set.of(SERVICES, VOLUMES, Feature.BACKUPS, Feature.RESTORES);
      case READINESS_GATE_SKIPPED -> Set.of(SERVICES, Feature.NETWORKS, Feature.RELEASES);
      case ADDRESS_USED_TWICE -> Set.of(Feature.NETWORKS, Feature.FIXED_ADDRESSES, SLOW_SHUTDOWNS);
      case SIDECAR_UNBOUND -> Set.of(SERVICES, Feature.SIDECARS);
      case COMPLETION_LOST -> Set.of(SERVICES, JOBS);
      case NO_LAST_PASS -> Set.of(SERVICES, VOLUMES, VOLUME_COMMANDS);
      case DRAIN_LOST_IN_ELECTION, DRAIN_UNPACED_AFTER_ELECTION ->
          Set.of(SERVICES, DRAINS, ELECTIONS, SLOW_STARTS);
      case CANARY_SPLIT_IGNORED, CANARY_STOPS_OLD_TASKS, CANARY_PROMOTES_ITSELF ->
          Set.of(SERVICES, CANARIES, TASKS_FAIL);
      case SCHEDULE_FORGETS_TIMES, SCHEDULE_OVERLAPS, RUN_ID_OF_SERVICE ->
          Set.of(SERVICES, JOBS, SCHEDULES);
      case DEPLOY_WITHOUT_TIMER,
          DEPLOY_KEEPS_PARTS,
          DEPLOY_IGNORES_SUCCESSOR,
          DEPLOY_LOSES_UPDATE,
          DEPLOY_LOSES_ROLLBACK ->
          Set.of(STACKS, BAD_VERSIONS);
      case DEPLOY_SUCCEEDS_EARLY, DEPLOY_PASSES_CANARIES -> Set.of(STACKS, CANARIES, SLOW_STARTS);
      default -> Set.of(SERVICES, PLACEMENT, TASKS_FAIL);
    };
  }
}
