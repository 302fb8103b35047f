package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.AdvisedCommand;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.ProblemKind;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the remedies for nodes that are Down. */
class LostNodeRemedyTest extends SimRemedyScenario {
  @Test
  @Repairs({ProblemKind.NODE_DOWN, ProblemKind.TASKS_WAITING})
  void startingTheNodeReturnsItsTasksToTheirData() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=never"));
          SimWorkerHost lost = dataHost();
          run("fault power-off --for=90s " + lost);
          repair(remedy -> remedy.obey("start its daemon", lost::start));
        });
  }

  @Test
  @Repairs({ProblemKind.NODE_DOWN, ProblemKind.TASKS_WAITING})
  void reinstalledManagerIsRestoredThenDemotedThenRemoved() {
    simulate(
        "--role-changes",
        () -> {
          run(DATABASE.formatted("--reschedule-after=never") + ENABLE_BACKUPS);
          SimWorkerHost lost = dataHost();
          NodeId former = lost.nodeId();
          lost.retire();
          // A simulated host runs no Raft member, so it can have the role only while it is off.
          run("swarm node promote " + lost + "\nsleep 10s");
          simulation.membership().reinstall(lost);
          repair(remedy -> {
            Remedy steps = remedy.from("if the node is permanently gone");
            assertEquals(
                List.of("volume restore data", "node demote " + former, "node rm " + former),
                AdvisedCommand.in(steps.text()));
            steps.run();
          });
        });
  }

  @Test
  @Repairs({ProblemKind.NODE_DOWN, ProblemKind.TASKS_WAITING})
  void eachGroupOfVolumesIsRestoredOnceBeforeTheRemoval() {
    simulate(
        "--workers=1",
        () -> {
          run(
              DATABASE.formatted("--reschedule-after=never --mount=target=/log,source=log")
                  + "swarm service create --name=files --reschedule-after=never"
                  + " --mount=target=/data,source=files files:0 serve\n"
                  + "idle\n"
                  + ENABLE_BACKUPS);
          NodeId former = reinstall(host(0));
          repair(remedy -> {
            Remedy steps = remedy.from("if the node is permanently gone");
            assertEquals(
                List.of("volume restore data", "volume restore files", "node rm " + former),
                AdvisedCommand.in(steps.text()));
            steps.run();
          });
        });
  }

  @Test
  @Repairs({ProblemKind.NODE_DOWN, ProblemKind.VOLUME_DATA_MISSING})
  void restoreAfterAnEmptyStartPrecedesTheRemoval() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=5s") + ENABLE_BACKUPS);
          SimWorkerHost lost = dataHost();
          run("fault power-off --for=40s " + lost + "\nsleep 30s");
          NodeId former = reinstall(lost);
          repair(remedy -> {
            assertEquals("volume restore data", AdvisedCommand.in(remedy.text()).getFirst());
            remedy.before("to accept that").run();
            remedy.from("if the node is permanently gone").run();
          });
          assertFalse(state().nodes().contains(former));
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_DOWN)
  void nodeWithoutDataIsRemoved() {
    simulate(
        "",
        () -> {
          run("swarm service create --name=web --replicas=2 web:0 serve");
          reinstall(host(0));
          repair(remedy -> remedy.from("if the node is permanently gone").run());
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_DOWN)
  void dataWithoutABackupIsNamedAndNoDrainIsAdvised() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=never"));
          SimWorkerHost lost = dataHost();
          run("fault power-off --for=90s " + lost);
          repair(remedy -> {
            assertTrue(
                remedy.text().contains("remove it, which gives up its copy of volume data"),
                remedy.text());
            assertFalse(remedy.text().contains("drain"), remedy.text());
            remedy.obey("start its daemon", lost::start);
          });
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_DOWN)
  void healthReleasesTheTasksAfterTheRemovalOfANodeWithoutABackup() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          reinstall(dataHost());
          giveUp("data");
          repair(remedy -> {
            remedy.from("if the node is permanently gone").before("follow 'swarm health'").run();
            remedy.obey(
                "follow 'swarm health'",
                () -> {
                  run("sleep 90s");
                  remedy(problems().getFirst().getRemedy()).from("or start without").run();
                });
          });
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"source=data", "type=bind,source=/srv/db", "type=bind,source=/mnt/nfs/db"})
  @Repairs(ProblemKind.TASKS_WAITING)
  void advisedDrainReleasesATaskFromItsDownNode(String mount) {
    releaseTask(mount, remedy -> remedy.from("run 'swarm node"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"source=data", "type=bind,source=/srv/db"})
  @Repairs(ProblemKind.TASKS_WAITING)
  void advisedUpdateReleasesOneServiceFromItsDownNode(String mount) {
    releaseTask(mount, remedy -> remedy.before("run 'swarm node"));
  }

  private void releaseTask(String mount, UnaryOperator<Remedy> alternative) {
    simulate(
        "",
        () -> {
          run(
              "swarm service create --name=db --mount=target=/data,%s db:0 serve\nidle"
                  .formatted(mount));
          SimWorkerHost lost = host(host(0).engine().running().isEmpty() ? 1 : 0);
          run("fault power-off --for=200s " + lost);
          giveUp("data");
          repair(remedy -> {
            alternative.apply(remedy).run();
            run("sleep 20s");
            assertEquals(1, otherHost(lost).engine().running().size());
            if (mount.equals("source=data")) {
              run("swarm volume resolve data");
            }
          });
        });
  }

  @Test
  @Repairs(ProblemKind.RESCHEDULING_HELD)
  void tasksStayIfTheNodesOfAMassFailureReturn() {
    simulate(
        "--workers=5",
        () -> {
          run("swarm service create --name=web --replicas=5 web:0 serve\nidle");
          run("fault power-off --for=90s host-0 host-1 host-2 host-3");
          repair(remedy ->
              remedy.obey(
                  "unless the nodes return",
                  () -> simulation.hosts().forEach(SimWorkerHost::start)));
        });
  }

  /** Returns the host's former node. */
  private NodeId reinstall(SimWorkerHost host) {
    NodeId former = host.nodeId();
    host.retire();
    simulation.membership().reinstall(host);
    return former;
  }
}
