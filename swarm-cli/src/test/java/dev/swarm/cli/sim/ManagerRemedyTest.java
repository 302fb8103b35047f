package dev.swarm.cli.sim;

import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.ProblemKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Follows the remedies for the managers' problems. */
class ManagerRemedyTest extends SimRemedyScenario {
  private static final long GIB = 1L << 30;

  @Test
  @Repairs(ProblemKind.NO_QUORUM)
  void startingTheManagersRestoresTheQuorum() {
    simulate(
        "--managers=3",
        () -> {
          run(DATABASE.formatted("") + "fault crash --for=60s manager-1 manager-2");
          repair(remedy ->
              remedy.obey(
                  "start the daemons of manager-1, manager-2",
                  () -> simulation.managers().forEach(SimManager::start)));
        });
  }

  @Test
  @Repairs(ProblemKind.MANAGER_DOWN)
  void startingTheManagerEndsItsOutage() {
    simulate(
        "--managers=3",
        () -> {
          run("fault crash --for=60s manager-1\nsleep 10s");
          repair(remedy -> remedy.obey("Start its daemon", simulation.manager(1)::start));
        });
  }

  @Test
  @Repairs(ProblemKind.MANAGER_FAILING)
  void managerServesOnceItReachesTheOthers() {
    simulate(
        "--managers=3",
        () -> {
          run("fault raft-partition --for=30s manager-1\nsleep 10s");
          repair(remedy ->
              remedy.obey("Check that it can reach the other managers", () -> run("sleep 20s")));
        });
  }

  @Test
  @Repairs(ProblemKind.COMMITS_SLOW)
  void fasterDiskEndsSlowCommits() {
    simulate(
        "",
        () -> {
          health.commitTime = Duration.ofSeconds(3);
          repair(
              remedy -> remedy.obey("slow disk", () -> health.commitTime = Duration.ofMillis(20)));
        });
  }

  @Test
  @Repairs(ProblemKind.MANAGER_DISK_FULL)
  void freeSpaceEndsAFullRaftDisk() {
    simulate(
        "",
        () -> {
          health.raftDisk = new ManagerHealth.Disk(GIB / 4, 10 * GIB, GIB);
          repair(remedy ->
              remedy.obey(
                  "free up space",
                  () -> health.raftDisk = new ManagerHealth.Disk(3 * GIB, 10 * GIB, GIB)));
        });
  }

  @Test
  @Repairs(ProblemKind.RAFT_LOG_AHEAD)
  void correctedClockRewindsTheRaftLog() {
    simulate(
        "",
        () -> {
          run("fault set-clock --ahead=200000s manager-0\n" + DATABASE.formatted(""));
          run("fault set-clock manager-0");
          repair(remedy -> remedy.obey("within 10 minutes", () -> run("sleep 600s")));
        });
  }

  @Test
  @Repairs(ProblemKind.CLOCK_SKEW)
  void synchronizedClocksEndTheSkew() {
    simulate(
        "",
        () -> {
          run("fault set-clock --ahead=10s manager-0");
          repair(remedy ->
              remedy.obey("enable time synchronization", () -> run("fault set-clock manager-0")));
        });
  }

  @Test
  @Repairs(ProblemKind.ORCHESTRATION_PAUSED)
  void finishingARestoreResumesOrchestration() {
    simulate(
        "",
        () -> {
          run(
              DATABASE.formatted("")
                  + "swarm backup swarm.backup\nswarm restore swarm.backup\nidle");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.SET_ASIDE)
  void leaderRetriesAQuarantinedObject() throws Exception {
    ExceptionInjector bug = ExceptionInjector.in(ServiceKey.class);
    simulate(
        cluster("").with(bug),
        () -> {
          for (int i = 0; bug.thrown() == 0; i++) {
            run("swarm service create --name=web%d web:0 serve &\nsleep 1s".formatted(i));
          }
          repair(remedy -> remedy.obey("retries automatically", bug::disable));
        });
  }

  @Test
  @Repairs(ProblemKind.NO_ALERT_RECEIVER)
  void addingAReceiverEndsTheAdvice() {
    simulate(
        "",
        () -> {
          repair(remedy -> remedy.with("NAME", "ops").with("URL", "https://hooks.test/ops").run());
        });
  }

  @Test
  @Repairs(ProblemKind.ALERT_DELIVERY_FAILED)
  void deliverySucceedsOnceTheReceiverAnswers() {
    simulate(
        "",
        () -> {
          simulation.receiversFail = true;
          run("swarm alert add --heartbeat ops https://hooks.test/ops");
          repair(remedy -> {
            remedy.obey("check the receiver", () -> simulation.receiversFail = false);
            remedy.run();
          });
        });
  }
}
