package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.remedy.Follows;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Follows the remedies for volumes, in health reports and in errors. */
class VolumeRemedyTest extends SimRemedyScenario {
  private static final String READS_BOTH =
      "--mount=target=/data,source=data,readonly --mount=target=/files,source=files,readonly";

  @Test
  @Repairs(ProblemKind.VOLUME_DATA_MISSING)
  void keepReturnsTheTaskToTheDataThatItLeft() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=5s"));
          run("fault power-off --for=60s " + dataHost() + "\nsleep 70s");
          repair(remedy -> {
            String keep = remedy.from("add '").text().split("'", -1)[1];
            remedy.completing("swarm volume resolve data", keep).run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUME_CONFLICT)
  void choosingACopyEndsTheConflict() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=never") + ENABLE_BACKUPS);
          run(
              "fault power-off --for=60s "
                  + dataHost()
                  + "\nsleep 20s\nswarm volume restore data\nsleep 60s");
          repair(remedy -> remedy.with("NODE", dataHost()).run());
        });
  }

  @Test
  @Repairs(ProblemKind.FILE_SYSTEM_MISSING)
  void releasedPathLetsTheTaskStart() {
    simulate(
        "--workers=1",
        () -> {
          SimEngine engine = host(0).engine();
          engine.delayTasks(new TaskReason.AwaitsFileSystem("/srv/db", "/srv").error());
          run(
              "swarm service create --detach --name=db"
                  + " --mount=type=bind,source=/srv/db,target=/data db:0 serve\n"
                  + "sleep 20s");
          emulate("volume resolve", _ -> engine.delayTasks(""));
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.MOUNT_STUCK)
  void taskStartsWhenItsFileServerAnswers() {
    simulate(
        "--workers=1",
        () -> {
          Runnable repairServer = host(0).engine().hangMounts();
          run(
              "swarm service create --detach --name=web"
                  + " --mount=source=media,target=/data,volume-opt=type=nfs web:0 serve\n"
                  + "sleep 20s");
          repair(remedy -> remedy.obey("check the file server", repairServer));
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUME_MOVE_FAILED)
  void repeatedDrainMovesTheVolume() {
    simulate(
        "",
        () -> {
          failToMoveTheDatabase();
          simulation.moveFails = _ -> false;
          repair(remedy -> remedy.before("; to stop the tasks").run());
        });
  }

  private void failToMoveTheDatabase() {
    run(DATABASE.formatted(""));
    simulation.moveFails = _ -> true;
    run("swarm node drain --move-volumes " + dataHost());
  }

  @Test
  @Repairs(ProblemKind.VOLUME_MOVE_FAILED)
  void drainThatStopsTheTasksKeepsThemUntilTheNodeIsActive() {
    simulate(
        "",
        () -> {
          failToMoveTheDatabase();
          SimWorkerHost host = dataHost();
          repair(remedy -> {
            remedy.from("to stop the tasks").run();
            run("swarm node update --availability=active " + host);
          });
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUMES_UNUSABLE)
  void activatedNodeCanStartTasksAgain() {
    simulate(
        "",
        () -> {
          pauseTheDatabasesNode();
          repair(remedy -> remedy.before(", or run").run());
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUMES_UNUSABLE)
  void volumeMovesAwayFromAPausedNode() {
    simulate(
        "",
        () -> {
          SimWorkerHost paused = pauseTheDatabasesNode();
          repair(remedy -> remedy.from(", or run").with("NODE", otherHost(paused)).run());
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUMES_UNUSABLE)
  void volumesOfAJobAreBroughtTogether() {
    simulate(
        "",
        () -> {
          createVolumesOnTwoNodes();
          run(
              "swarm service create --name=job --mode=replicated-job --schedule=@daily "
                  + READS_BOTH
                  + " job:0 finish &");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: bring them together")
  void volumesOfAPendingTaskAreBroughtTogether() {
    simulate(
        "",
        () -> {
          createVolumesOnTwoNodes();
          run("swarm service create --name=both " + READS_BOTH + " web:0 serve &\nsleep 5s");
          repair(remedy -> remedy.with("NAME", "files").with("NODE", dataHost()).run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: --availability active")
  void activationStartsATaskThatADrainHasStopped() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          run("swarm node drain --stop-pinned " + dataHost());
          repair(remedy -> remedy.before(", or run").run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: run 'swarm volume move %s NODE'")
  void pendingTaskFollowsItsVolumeFromAPausedNode() {
    simulate(
        "",
        () -> {
          SimWorkerHost paused = pauseTheDatabasesNode();
          paused.engine().killContainers();
          run("sleep 10s");
          repair(remedy -> remedy.before(", or run").with("NODE", otherHost(paused)).run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: bring back the node or disk")
  void restoreReplacesACopyThatIsGone() {
    simulate(
        "--workers=1",
        () -> {
          run(
              "disk snapshot host-0\nsleep 1s\n"
                  + DATABASE.formatted("")
                  + ENABLE_BACKUPS
                  + "fault revert-disk --for=5s host-0\nsleep 30s");
          repair(remedy -> remedy.before("or start without it").run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: repeat it with")
  void repeatedRestoreCompletesAHalfInstalledGroup() {
    simulate(
        "--workers=1",
        () -> {
          run(DATABASE.formatted("--mount=target=/log,source=log") + ENABLE_BACKUPS);
          simulation.repository().failsBetweenVolumes = _ -> true;
          run("swarm volume restore data log\nsleep 10s");
          simulation.repository().failsBetweenVolumes = _ -> false;
          repair(remedy -> remedy.before("or accept").run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  @Follows("VolumeRemedy: or start without the data with")
  void restoreReplacesTheVolumeOfARemovedNode() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("") + ENABLE_BACKUPS);
          run("fault replace " + dataHost() + "\nsleep 20s");
          repair(remedy -> remedy.before("or start without").run());
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUME_READER_MISPLACED)
  void restartMovesAReaderToTheData() {
    simulate(
        "",
        () -> {
          run(
              """
              swarm node update --label-add=zone=b host-0
              swarm service create --name=web --constraint=node.labels.zone!=b \
              --mount=target=/data,source=data,readonly web:0 serve
              swarm node update --availability=pause host-1
              """
                  + DATABASE.formatted(""));
          NodeVolume copy = Volumes.find(state(), "data", host(0).nodeId()).orElseThrow();
          apply(List.of(new Change.Put<>(StoredKinds.VOLUMES, fromEarlyRelease(copy))));
          run("swarm node update --label-add=zone=a host-0\nidle");
          repair(Remedy::run);
        });
  }

  /** Returns a copy that leaves its readers running on other nodes. */
  private static NodeVolume fromEarlyRelease(NodeVolume copy) {
    return new NodeVolume(
        copy.name(),
        copy.node(),
        copy.meta(),
        copy.state(),
        copy.services(),
        copy.dataLeftOn(),
        copy.outdated(),
        copy.mark(),
        copy.departures(),
        /* gathers= */ false);
  }

  @Test
  void refusedDrainDescribesAnActiveNodeAndItsFlagWorks() {
    simulate(
        "--workers=1",
        () -> {
          run(DATABASE.formatted(""));

          Operation refused = attempt("swarm node drain host-0");

          assertEquals(Operation.Result.REFUSED, refused.result());
          assertFalse(
              refused.error().contains("is drained")
                  || refused.error().contains("--availability active"),
              refused.error());
          remedy(refused.error())
              .obey("--stop-pinned", () -> run("swarm node drain --stop-pinned host-0"));
          assertEquals(Set.of(), host(0).engine().running());
          run("swarm node update --availability=active host-0");
        });
  }

  private SimWorkerHost pauseTheDatabasesNode() {
    run(DATABASE.formatted("--reschedule-after=never"));
    run("swarm node update --availability=pause " + dataHost());
    return dataHost();
  }

  private void createVolumesOnTwoNodes() {
    run(
        DATABASE.formatted("")
            + "swarm service create --name=files --mount=target=/files,source=files files:0 serve\n"
            + "idle");
    assertFalse(dataHost().engine().isInUse("files"));
  }
}
