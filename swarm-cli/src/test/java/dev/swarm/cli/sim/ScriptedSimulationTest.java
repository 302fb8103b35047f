package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.OutcomeRule;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.testing.TestSuite;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs fixed scripts, each with several timings. Add the shrunk script of a bug that you fix. */
@ExtendWith(QuietLog.class)
class ScriptedSimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 4 : 1;

  private static void passes(String text) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      passesWithItsSeed(text.replaceFirst("cluster", "cluster --seed=" + seed));
    }
  }

  /** For a script that depends on one timing. */
  private static void passesWithItsSeed(String text) {
    Script script = Script.of(text);
    Simulation simulation =
        new Simulation(script.setup()).judgedBy(EnumSet.range(OutcomeRule.DATA, OutcomeRule.ONCE));
    simulation.simulate(script);
    assertEquals(
        List.of(),
        simulation
            .history()
            .operations()
            .filter(one ->
                one.result() == Operation.Result.REFUSED && script.lines().contains(one.line()))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"partition", "pause", "crash", "restart"})
  void repeatedBriefOutagesOfAnyNodeStopNoTask(String fault) {
    for (String machine : List.of("host-0", "host-0 manager-0")) {
      passes(
          """
          cluster --managers=3 --workers=3 --networks --engine-nodes
          swarm service create --name=web --replicas=3 --network=front web:0 start-slowly
          swarm service create --name=job --mode=replicated-job --replicas=12 --max-concurrent=3 job:0 finish-slowly &
          """
              + Stream.of(1, 4, 6, 12, 25)
                  .map(seconds ->
                      "sleep 6s\nfault %s --for=%ds %s\nsleep %2$ds\n"
                          .formatted(fault, seconds, machine))
                  .collect(Collectors.joining()));
    }
  }

  @Test
  void serviceStartsEmptyIfItsVolumeWasLostWhileNoServiceMountedIt() {
    passes(
        """
        cluster --workers=1
        disk snapshot host-0
        sleep 1s
        swarm service create --name=db --mount=target=/data,source=data db:0 serve
        idle
        swarm service rm db
        idle
        fault revert-disk --for=5s host-0
        sleep 20s
        swarm service create --name=db --mount=target=/data,source=data db:1 serve
        """);
  }

  @Test
  void replicaStartsEmptyOnceTheNodeOfItsRestoredRecordIsRemoved() {
    Script script =
        Script.of(
            """
            cluster --seed=7 --reschedule-after=60s --workers=5
            swarm service create --name=s0 --replicas=6 \
            --mount=target=/data,source=common --publish=mode=host,target=80,published=8001 image:0 serve
            swarm backup enable s3:https://store/bucket-0
            swarm service create --name=s1 --replicas=6 \
            --mount='target=/data,source=s1-{{.Task.Slot}}' image:1 serve
            swarm backup enable s3:https://store/bucket-0
            swarm service update --publish-rm=target=80,mode=host s0
            swarm service create --name=s2 --replicas=6 \
            --mount='target=/data,source=s2-{{.Task.Slot}}' image:2 serve &
            swarm backup run
            swarm backup run &
            swarm backup swarm.backup
            sleep 2.49s
            fault rejoin host-2
            sleep 10s
            swarm restore --from=swarm.recovery --nodes=5
            swarm service update --image=image:7 s0
            swarm restore swarm.backup
            """);
    new Simulation(script.setup()).judgedBy(Simulation.ENFORCED).simulate(script);
  }

  @Test
  void networksFollowANewClusterThatIsForcedOnALaggingManager() {
    passes(
        """
        cluster --managers=3 --workers=2 --networks
        swarm service create --name=web --replicas=2 --network=front web:0 serve
        idle
        fault raft-partition --for=30s manager-2
        sleep 10s
        swarm service update --replicas=9 web &
        sleep 15s
        swarm init --force-new-cluster manager-2
        """);
  }

  @Test
  void caRotationCompletesIfManagersDieWhileNodesRenew() {
    passes(
        """
        cluster --workers=4 --slow-disks
        swarm ca --rotate
        fault crash --for=2s manager-0
        """);
  }

  @Test
  void scheduledJobCanBeUpdatedDuringARun() {
    passes(
        """
        cluster
        swarm service create --name=job --mode=replicated-job --schedule=@daily --schedule-suspended job:0 finish-slowly
        swarm service run job
        sleep 1s
        swarm service update --image=job:1 job
        """);
  }

  @Test
  void confirmedRequestsAreAppliedAtMostOnce() {
    passes(
        """
        cluster --managers=3
        swarm stack deploy --compose-file=web.yml shop
        CONFIRM=repeat client service start shop_web
        CONFIRM=repeat swarm service restart shop_web
        CONFIRM=repeat swarm service update --replicas=3 shop_web
        CONFIRM=repeat swarm service rm shop_web
        """);
  }

  @Test
  void managersAgreeAfterARestartDuringACanaryUpdate() {
    passes(
        """
        cluster --managers=3
        swarm service create --name=web --replicas=3 --update-canary=1 web:0 serve
        swarm service update --image=web:1 web
        """
            + "swarm service restart web\nfault crash --for=1s manager-0\nsleep 5s\n".repeat(4));
  }

  @Test
  void restoredTaskWaitsForTheTaskThatTheBackupLacks() {
    passes(
        """
        cluster --workers=1 --task-history-limit=1 --slow-shutdowns
        swarm service create --name=web --publish=mode=host,target=80,published=80 web:0 serve
        swarm backup swarm.backup
        swarm service update --image=web:1 web
        swarm restore swarm.backup
        sleep 8s
        swarm restore --finish
        """);
  }

  @Test
  void localRestartWaitsForAStoppingWriterOfItsVolume() {
    passes(
        """
        cluster --workers=1 --slow-shutdowns
        swarm service create --name=old --replicas=12 --stop-grace-period=90s --mount=target=/data,source=data old:0 serve
        swarm service create --name=new --restart-delay=0s --mount=target=/data,source=data new:0 finish-slowly
        swarm service rm old
        sleep 0.5s
        fault partition --for=70s host-0
        sleep 70s
        swarm service rm new
        """);
  }

  @Test
  void oneBackupCanBeRestoredTwice() {
    passes(
        """
        cluster --networks --engine-nodes
        swarm backup swarm.backup
        """
            + """
            swarm restore swarm.backup
            sleep 8s
            swarm restore --finish
            swarm service create --name=web --replicas=2 --network=front web:0 serve
            """
                .repeat(2));
  }

  @Test
  void heartbeatPeriodAboveTheDisconnectLimitStopsNoTask() {
    passes(
        """
        cluster
        swarm update --dispatcher-heartbeat=20s
        sleep 17s
        swarm service create --name=db --replicas=2 --on-disconnect=stop=15s db:0 serve
        """);
  }

  @Test
  void requestsBesideTheRaiseOfTheFeatureLevelSucceed() {
    passes(
        """
        cluster --feature-level=11 --slow-disks
        swarm service create --name=web web:0 serve
        swarm service create --name=api api:0 serve
        swarm service update --replicas=2 api &
        sleep 0.01s
        upgrade &
        swarm service update --image=web:1 web
        """);
  }

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevel.FIRST, FeatureLevel.MINIMUM - 1})
  void swarmBelowTheMinimumLevelWorksAfterItsLeaderRaisesIt(int level) {
    passes(
        """
        cluster --managers=3 --feature-level=%d --slow-disks --unknown-outcomes
        swarm service create --name=db --mount=target=/data,source=data db:0 serve
        fault election managers
        sleep 10s
        swarm stack deploy --compose-file=web.yml shop
        upgrade
        swarm service update --force db
        """
            .formatted(level));
  }

  @Test
  void gracefulShutdownRepeatsNoJobThatCompleted() {
    passes(
        """
        cluster --workers=2
        swarm service create --name=job --mode=replicated-job --replicas=30 --max-concurrent=10 job:0 finish &
        """
            + "sleep 4s\nfault shut-down --for=2s host-0\n".repeat(3));
  }

  @Test
  void waitDoesNotTrustTheTasksOfABackup() {
    passes(
        """
        cluster --workers=1 --task-history-limit=1
        swarm service create --name=web web:0 serve
        swarm backup swarm.backup
        swarm service update --image=web:1 web
        swarm restore swarm.backup
        sleep 15s
        swarm service update --update-delay=1s web
        swarm restore --finish
        """);
  }

  @Test
  void backupFromAClockThatWasAheadCanBeRestoredTwice() {
    passes(
        """
        cluster --networks --managers=1
        fault set-clock --ahead=3000s manager-0
        swarm service create --name=web --replicas=3 --network=front web:0 serve
        swarm backup swarm.backup
        """
            + """
            swarm restore swarm.backup
            sleep 8s
            swarm restore --finish
            swarm service update --image=web:1 web
            """
                .repeat(2));
  }

  @Test
  void toleratedCanaryThatCannotRestartPausesItsUpdate() {
    passes(
        """
        cluster
        swarm service create --name=web --update-canary=1 --update-failure-action=continue --restart-max-attempts=1 web:0 serve
        swarm service update --image=web:1 --args=crash web
        """);
  }

  @Test
  void taskWhoseRecordAFullDiskLostSurvivesADaemonCrash() {
    passes(
        """
        cluster --workers=1
        swarm service create --name=web web:0 serve
        fault fill-disk --for=8s host-0
        swarm service create --name=api --replicas=4 api:0 start-slowly &
        sleep 7s
        fault crash --for=2s host-0
        """);
  }

  @Test
  void planListsBothTasksOfAPausedStartFirstUpdate() {
    passes(
        """
        cluster
        TAG=0 swarm stack deploy --compose-file=web.yml shop
        TAG=1 WEB=start-slowly ORDER=start-first swarm stack deploy --compose-file=web.yml shop &
        sleep 8s
        swarm stack cancel shop
        sleep 35s
        idle
        TAG=2 swarm stack plan --compose-file=web.yml shop
        TAG=2 swarm stack deploy --compose-file=web.yml shop
        idle
        """);
  }

  @Test
  void tasksThatWerePendingInTheBackupDoNotShareAHostPortAfterTheRestore() {
    passes(
        """
        cluster --managers=1 --workers=1
        swarm service create --name=old --publish=mode=host,target=80,published=8002 old:0 serve
        swarm service create --name=new --mode=global --publish=mode=host,target=80,published=8002 new:0 serve &
        sleep 2s
        swarm backup swarm.backup
        swarm service rm old
        sleep 8s
        swarm restore swarm.backup
        sleep 8s
        swarm restore --finish
        """);
  }

  @Test
  void newRescheduleDelayAppliesToOldReplicasWhileCanariesWait() {
    passes(
        """
        cluster --workers=3
        swarm service create --name=web --replicas=3 --update-canary=1 web:0 serve
        swarm service update --image=web:1 web
        swarm service update --reschedule-after=10s web
        fault partition --for=8s host-0
        sleep 10s
        """);
  }

  @Test
  void databaseKeepsItsDataIfAClonedDiskJoinsDuringAPartition() {
    passes(
        """
        cluster --workers=2
        DB_NODE===host-0 swarm stack deploy --compose-file=db.yml shop
        swarm stack deploy --compose-file=db.yml shop
        disk snapshot host-0
        swarm service update --force shop_db
        fault partition --for=20s host-0
        fault copy-disk --from=host-0 host-1
        sleep 40s
        idle
        swarm service update --force shop_db
        swarm health
        """);
  }

  @Test
  void bootedHostDoesNotWriteSharedStorageBesideItsReplacement() {
    passes(
        """
        cluster --workers=2
        swarm service create --name=db --replicas=2 --mount=type=bind,source=/shared,target=/data db:0 serve
        fault power-off --for=60s host-0
        fault partition --for=120s host-0
        sleep 130s
        """);
  }

  @Test
  void rollbackKeepsWritersTogetherIfOnlyOneHasStartedOnTheNewNode() {
    passesWithItsSeed(
        """
        cluster --seed=124 --reschedule-after=60s --managers=3 --workers=3 --networks
        TAG=1 swarm stack deploy --compose-file=web.yml --compose-file=api.yml --compose-file=paths.yml --ordered shop
        idle
        swarm stack deploy --compose-file=api.yml shop
        CONSENT=leave-volumes PATH_NODE=node.hostname==host-0 swarm stack deploy --compose-file=paths.yml shop &
        sleep 2.14s
        swarm stack cancel --rollback shop
        """);
  }

  @Test
  void healthReportsAMissingReplicaAfterTheClockWasSetBack() {
    passes(
        """
        cluster --managers=1
        fault set-clock --ahead=-2000s manager-0
        swarm service create --name=web --constraint=node.labels.zone==none web:0 serve &
        sleep 120s
        swarm health
        """);
  }

  @Test
  void taskWaitsForARemovedNodeThatDidNotReportItsFirstWrite() {
    passesWithItsSeed(
        """
        cluster --seed=7 --workers=1 --engine-nodes
        REPLICAS=4 docker stack deploy --compose-file=web.yml --compose-file=db.yml shop
        fault replace host-0
        """);
  }

  @Test
  void constraintDoesNotTakeATaskFromItsUnreportedFirstWrite() {
    passesWithItsSeed(
        """
        cluster --seed=33 --workers=3 --unknown-outcomes --no-forwarding
        swarm stack deploy --compose-file=db.yml blog &
        sleep 0.2s
        fault crash --for=3.08s manager-0
        sleep 0.28s
        sleep 3.73s
        DB_NODE===host-0 swarm stack deploy --compose-file=db.yml --compose-file=paths.yml blog
        """);
  }

  @Test
  void olderCopyDoesNotReplaceTheVolumeOfARemovedNode() {
    Script script =
        Script.of(
            """
            cluster --seed=1 --workers=2
            swarm service create --name=db --constraint=node.hostname==host-1 \
            --mount=target=/data,source=data db:0 serve
            disk snapshot host-1
            sleep 1s
            swarm service update --force --constraint-rm=node.hostname==host-1 db
            fault copy-disk --from=host-1 host-0
            sleep 20s
            fault replace host-1
            """);
    Simulation simulation = new Simulation(script.setup());
    simulation.simulate(script);
    assertEquals(2, simulation.history().startedTasks().count());
  }
}
