package dev.swarm.core.report.maintenance;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.MountWarnings;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceRun.State;
import dev.swarm.v1.NodeMaintenance.Phase;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MaintenanceRulesTest {
  private static final NodeId W1 = new NodeId("w1");
  private static final NodeId W2 = new NodeId("w2");

  private final MaintenanceFixture maintenance = new MaintenanceFixture();
  private final ClusterFixture cluster = maintenance.cluster;

  @Test
  void workersGoFirstAndTheCurrentLeaderLastWithOneNodeDrainedAtATime() throws Exception {
    maintenance.start();
    while (maintenance.run().getState() == State.RUNNING) {
      maintenance.runCommand(0);
      assertEquals(
          List.of(maintenance.current()),
          cluster.snapshot().nodes().stream().filter(Node::isDrained).map(Node::idText).toList());
      maintenance.leader = "m2";
      cluster.failOver();
      maintenance.finishNode();
    }

    assertEquals(State.COMPLETED, maintenance.run().getState());
    assertEquals(List.of("w1", "w2", "m1", "m3", "m2"), maintenance.run().getDoneNodeIdsList());
    assertTrue(cluster.snapshot().nodes().stream().allMatch(Node::isActive));
  }

  @Test
  void bindMountCausesOneWarningBeforeTheFirstDrainAndDoesNotStopTheRun() throws Exception {
    ServiceSpec files = bind(constraint(replicated("files", 3), "node.role==manager"), "/srv");
    cluster.running(files);
    maintenance.start();

    assertEquals(
        List.of(MountWarnings.ofMove(files).orElseThrow()),
        MaintenanceRecord.status(cluster.snapshot(), maintenance.run(), maintenance.leader())
            .getWarningsList());
    while (maintenance.run().getState() == State.RUNNING) {
      maintenance.runCommand(0);
      maintenance.finishNode();
    }
    assertEquals(State.COMPLETED, maintenance.run().getState());
  }

  @Test
  void pinnedTasksAndTasksWithVolumesStopAndRestartOnTheSameNode() throws Exception {
    ServiceId database =
        cluster.running(
            with(
                replicated("db", 1),
                spec ->
                    spec.getTaskBuilder()
                        .getContainerBuilder()
                        .addMountsBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource("data")
                        .setTarget("/data")));
    NodeId home = cluster.only(cluster.liveTasks(database)).node();
    ServiceId pinned = pinnedTo(home);
    ServiceId web = cluster.running(replicated("web", 5));
    maintenance.start(home.value());

    maintenance.advanceTo(Phase.COMMAND);
    assertEquals(List.of(), runningOn(database));
    assertEquals(List.of(), runningOn(pinned));
    assertEquals(5, runningOn(web).size());
    assertFalse(runningOn(web).contains(home));

    maintenance.runCommand(0);
    maintenance.finishNode();
    assertEquals(List.of(home), runningOn(database));
    assertEquals(List.of(home), runningOn(pinned));
  }

  @Test
  void pausedNodeGetsItsPinnedTaskBackAndEndsPaused() throws Exception {
    ServiceId pinned = pinnedTo(W1);
    cluster.availability(W1, Availability.PAUSE);
    maintenance.start("w1");
    maintenance.runCommand(0);
    maintenance.finishNode();

    assertEquals(List.of(W1), runningOn(pinned));
    assertEquals(Availability.PAUSE, cluster.node(W1).spec().getAvailability());
  }

  @Test
  void pausedNodeIsNotActivatedForATaskThatNeverRanThere() throws Exception {
    cluster.availability(W1, Availability.PAUSE);
    maintenance.start("w1");
    maintenance.runCommand(0);
    cluster.running(cpus(replicated("huge", 1), 1000));

    maintenance.advanceTo(Phase.RECOVERING);
    maintenance.advance(3);

    assertEquals(Phase.RECOVERING, maintenance.phase());
    assertEquals(Availability.PAUSE, cluster.node(W1).spec().getAvailability());
  }

  @Test
  void nodeThatWasDrainedStaysDrained() throws Exception {
    cluster.availability(W1, Availability.DRAIN);
    maintenance.start("w1");
    maintenance.runCommand(0);
    maintenance.finishNode();

    assertTrue(cluster.node(W1).isDrained());
  }

  @Test
  void taskWithoutRoomElsewhereStopsTheRunBeforeTheDrainUnlessAllowed() throws Exception {
    cluster.running(cpus(replicated("big", 5), 3));
    maintenance.start("w1");
    maintenance.advance();
    assertStopped("--allow-pending");
    assertTrue(cluster.node(W1).isActive());

    maintenance.options.setAllowPending(true);
    maintenance.resume();
    maintenance.runCommand(0);
    maintenance.finishNode();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskThatLosesItsRoomDuringTheDrainStopsTheRunBeforeTheCommand(boolean roomReturns)
      throws Exception {
    ServiceId big = cluster.running(cpus(replicated("big", 4), 3));
    List<NodeId> used = runningOn(big);
    NodeId spare =
        cluster.snapshot().nodes().keys().stream()
            .filter(id -> !used.contains(id))
            .findFirst()
            .orElseThrow();
    maintenance.options.setAllowQuorumLoss(true);
    maintenance.start(used.getFirst().value());
    maintenance.advanceTo(Phase.DRAINING);
    cluster.state(spare, Node.State.DOWN);
    maintenance.advance(10);
    assertStopped("--allow-pending");

    cluster.advanceTime(Duration.ofMinutes(6));
    maintenance.resume();
    maintenance.advance(10);
    assertStopped("--allow-pending");
    assertFalse(maintenance.run().getCurrent().getCommandStarted());

    if (roomReturns) {
      cluster.state(spare, Node.State.READY);
    }
    maintenance.options.setAllowPending(!roomReturns);
    maintenance.resume();
    maintenance.advanceTo(Phase.COMMAND);
  }

  @Test
  void managerThatTheQuorumNeedsIsRefusedWithoutItsFlag() throws Exception {
    maintenance.unresponsive.add("m3");
    maintenance.options.setAllowPending(true);
    assertRejected("would lose its quorum", () -> maintenance.start("w1", "m2"));
    assertEquals(State.NONE, maintenance.run().getState());

    maintenance.options.setAllowQuorumLoss(true);
    maintenance.start("m2");
    maintenance.advanceTo(Phase.COMMAND);
  }

  @Test
  void managerFailureDuringTheDrainStopsTheRunBeforeTheCommand() throws Exception {
    maintenance.start("m2");
    maintenance.advanceTo(Phase.DRAINING);
    maintenance.unresponsive.add("m3");
    maintenance.advance();

    assertStopped("would lose its quorum");
  }

  @Test
  void announcedRebootIsObservedOnlyByANewBootId() throws Exception {
    maintenance.bootId("w1", "first");
    maintenance.options.setReboot(true);
    maintenance.start("w1");
    maintenance.runCommand(255);
    cluster.state(W1, Node.State.DOWN);
    assertTrue(cluster.accept(MaintenanceRecord.agentStarted(W1)));
    cluster.state(W1, Node.State.READY);
    maintenance.advance(3);
    assertEquals(Phase.REBOOTING, maintenance.phase());

    maintenance.bootId("w1", "second");
    maintenance.finishNode();
  }

  @Test
  void dockerEngineRebootIsObservedByAnAgentStartAfterTheCommand() throws Exception {
    maintenance.start("w1");
    maintenance.advanceTo(Phase.COMMAND);
    assertTrue(cluster.accept(MaintenanceRecord.agentStarted(W1)));
    maintenance.report().setReboot(true);
    maintenance.runCommand(0);
    assertFalse(cluster.accept(MaintenanceRecord.agentStarted(W2)));
    maintenance.advance(3);
    assertEquals(Phase.REBOOTING, maintenance.phase());

    assertTrue(cluster.accept(MaintenanceRecord.agentStarted(W1)));
    maintenance.finishNode();
  }

  @Test
  void bootIdFromTheClientOverridesAnAgentStart() throws Exception {
    maintenance.options.setReboot(true);
    maintenance.start("w1");
    maintenance.request.setReadsBootId(true);
    maintenance.report().setBootId("first");
    maintenance.runCommand(0);
    assertFalse(RebootDetector.wantsBootId(maintenance.run().getCurrent()));
    assertTrue(cluster.accept(MaintenanceRecord.agentStarted(W1)));
    assertTrue(RebootDetector.wantsBootId(maintenance.run().getCurrent()));
    for (String unchanged : List.of("", "first")) {
      maintenance.request.setBootId(unchanged);
      maintenance.advance();
      assertEquals(Phase.REBOOTING, maintenance.phase());
    }

    maintenance.request.setBootId("second");
    maintenance.finishNode();
  }

  @Test
  void rebootThatNeverHappensStopsTheRunAfterTheTimeout() throws Exception {
    maintenance.options.setReboot(true).setTimeout(Durations.toWire(Duration.ofSeconds(5)));
    maintenance.start("w1", "w2");
    maintenance.runCommand(0);
    maintenance.advance(7);

    assertStopped("timed out after 5 s waiting for the announced reboot");
    assertTrue(cluster.node(W1).isDrained());
    assertTrue(cluster.node(W2).isActive());
  }

  @Test
  void resumeAfterARebootTimeoutRunsTheCommandAgainUnlessTheHostHasRebooted() throws Exception {
    maintenance.options.setReboot(true).setTimeout(Durations.toWire(Duration.ofSeconds(5)));
    maintenance.start("w1");
    maintenance.runCommand(255);
    maintenance.advance(7);
    assertStopped("timed out");
    maintenance.resume();
    maintenance.runCommand(0);

    cluster.state(W1, Node.State.DOWN);
    maintenance.advance(7);
    assertStopped("timed out");
    maintenance.resume();
    maintenance.advance();
    assertTrue(cluster.accept(MaintenanceRecord.agentStarted(W1)));
    cluster.state(W1, Node.State.READY);
    maintenance.finishNode();
  }

  @Test
  void managerStaysDrainedUntilItSendsAHeartbeatAndHasCaughtUp() throws Exception {
    maintenance.start("m2");
    maintenance.runCommand(0);
    maintenance.heartbeatAge = Duration.ofSeconds(3);
    maintenance.advance(2);
    assertEquals("the node to be Ready", maintenance.waitingFor);

    maintenance.heartbeatAge = Duration.ZERO;
    maintenance.appliedIndex = 1;
    maintenance.advance();
    assertEquals("the manager to catch up with the Raft log", maintenance.waitingFor);
    assertTrue(maintenance.node("m2").isDrained());

    maintenance.appliedIndex = cluster.snapshot().index();
    maintenance.finishNode();
  }

  @Test
  void onlyANewProblemHoldsTheRunAndItRestartsTheMonitorPeriod() throws Exception {
    cluster.running(cpus(replicated("neverFits", 1), 99));
    maintenance.start("w1");
    maintenance.runCommand(0);
    maintenance.advanceTo(Phase.RECOVERING);
    maintenance.advance(10);
    cluster.state(W2, Node.State.DOWN);
    maintenance.advance(10);
    assertEquals(
        "health to be no worse than before: node " + cluster.node(W2).name() + " is not ready",
        maintenance.waitingFor);

    cluster.state(W2, Node.State.READY);
    maintenance.advance(10);
    assertEquals(Phase.RECOVERING, maintenance.phase());
    maintenance.finishNode();
  }

  @Test
  void failedCommandStopsTheRunAndRunsAgainOnResumeEvenIfTheNodeIsDown() throws Exception {
    maintenance.start("w1", "w2");
    maintenance.runCommand(255);
    assertStopped("exit code 255");
    assertRejected("--resume", () -> maintenance.start("w2"));
    cluster.state(W1, Node.State.DOWN);
    cluster.failOver();

    maintenance.resume();
    maintenance.runCommand(0);
    cluster.state(W1, Node.State.READY);
    maintenance.finishNode();
    assertTrue(cluster.node(W1).isActive());
    assertEquals("w2", maintenance.current());
  }

  @Test
  void interruptedCommandRunsAgainOnlyIfItsRebootHasNotHappened() throws Exception {
    maintenance.bootId("m1", "first");
    maintenance.options.setReboot(true);
    maintenance.start("m1");
    maintenance.advanceTo(Phase.COMMAND);
    maintenance.resume();
    maintenance.advanceTo(Phase.COMMAND);

    cluster.state(new NodeId("m1"), Node.State.DOWN);
    maintenance.resume();
    maintenance.advance(3);
    assertEquals(Phase.RESUMING, maintenance.phase());
    maintenance.bootId("m1", "second");
    cluster.state(new NodeId("m1"), Node.State.READY);
    maintenance.finishNode();
  }

  @Test
  void resumeRejectsThePreviousClientAndItsUncommittedStep() throws Exception {
    maintenance.start("w1");
    AdvanceMaintenanceRequest previous = maintenance.request.build();
    MaintenanceRun before = maintenance.run();
    MaintenanceStep late = maintenance.rules().advance(previous);
    maintenance.resume();

    assertRejected("no longer controls", () -> maintenance.rules().advance(previous));
    assertFalse(cluster.accept(MaintenanceRecord.commit(before, late)));
    assertTrue(cluster.node(W1).isActive());
  }

  @Test
  void repeatedSkipLeavesOutOnlyOneNodeAndRestoresIt() throws Exception {
    maintenance.start("w1", "w2");
    maintenance.runCommand(1);
    maintenance.resumeSkipping("w1");
    maintenance.resumeSkipping("w1");

    assertEquals(List.of("w1"), maintenance.run().getSkippedNodeIdsList());
    assertEquals("w2", maintenance.current());
    assertTrue(cluster.node(W1).isActive());
  }

  @Test
  void abortRestoresTheNodeOnlyIfItsCommandHasNotStarted() throws Exception {
    maintenance.start("w1");
    maintenance.advanceTo(Phase.DRAINING);
    maintenance.commit(maintenance.rules().abort());
    assertTrue(cluster.node(W1).isActive());

    maintenance.start("w1");
    maintenance.advanceTo(Phase.COMMAND);
    maintenance.commit(maintenance.rules().abort());
    assertTrue(cluster.node(W1).isDrained());
    assertRejected("no unfinished run", maintenance::resume);
  }

  @Test
  void unreachableHostOrRemovedNodeStopsTheRunWithoutADrain() throws Exception {
    maintenance.start("w1");
    maintenance.report().setResult(CommandReport.Result.NOT_STARTED);
    maintenance.advance();
    assertStopped("cannot reach the host");
    assertTrue(cluster.node(W1).isActive());

    cluster.apply(new Change.RemoveNode(W1));
    maintenance.resume();
    maintenance.advance();
    assertStopped("removed from the swarm");
  }

  @Test
  void invalidStartIsRejected() {
    assertRejected("node nope not found", () -> maintenance.start("nope"));
    cluster.state(W2, Node.State.DOWN);
    assertRejected("is down", maintenance::start);
    maintenance.options.setTimeout(Durations.toWire(Duration.ZERO));
    assertRejected("timeout of maintenance must be", () -> maintenance.start("w1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missedDrainDeadlineStopsTheRunBeforeTheCommand(boolean clientWasAway) throws Exception {
    ServiceId web = cluster.running(replicated("web", 1));
    maintenance.start(runningOn(web).getFirst().value());
    maintenance.advanceTo(Phase.DRAINING);
    cluster.advanceTime(Duration.ofMinutes(5)); // the replacement never starts
    if (clientWasAway) {
      maintenance.resume();
    }

    maintenance.advance(3);

    assertStopped("deadline passed before web.1");
    assertFalse(maintenance.run().getCurrent().getCommandStarted());
    maintenance.resume();
    maintenance.advanceTo(Phase.COMMAND);
  }

  @ParameterizedTest
  @CsvSource({
    "boot1, boot1, renamed, ''",
    "boot1, boot2, w1, whose boot ID is not",
    "'', boot2, w1, ''",
    "'', boot2, gateway, whose hostname is not"
  })
  void hostThatIsNotTheNodeStopsTheRunBeforeTheDrain(
      String nodeBootId, String hostBootId, String hostname, String error) throws Exception {
    maintenance.bootId("w1", nodeBootId);
    maintenance.start("w1");
    maintenance
        .request
        .getReachedHostBuilder()
        .setNodeId("w1")
        .setBootId(hostBootId)
        .setHostname(hostname);

    maintenance.advance();

    assertEquals(error.isEmpty(), cluster.node(W1).isDrained());
    if (!error.isEmpty()) {
      assertStopped(error);
    }
  }

  @Test
  void runWaitsForAJobAndNamesItRatherThanThePinnedTask() throws Exception {
    pinnedTo(W1);
    ServiceId job = cluster.job(globalJob("backup"));
    maintenance.start("w1");

    maintenance.advance(5);
    assertEquals("the drain (job backup has not finished)", maintenance.waitingFor);

    cluster.liveTasks(job).forEach(task -> cluster.report(task.id(), TaskState.COMPLETE));
    maintenance.advanceTo(Phase.COMMAND);
  }

  private ServiceId pinnedTo(NodeId node) {
    return cluster.running(
        with(
            replicated("pinned", 1),
            spec ->
                spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + node)));
  }

  private List<NodeId> runningOn(ServiceId service) {
    return cluster.tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(Task::node)
        .toList();
  }

  private void assertStopped(String reason) {
    assertEquals(State.STOPPED, maintenance.run().getState());
    assertTrue(maintenance.run().getMessage().contains(reason), maintenance.run()::getMessage);
  }

  private static void assertRejected(String reason, Executable request) {
    String message = assertThrows(RejectedException.class, request).rejection().message();
    assertTrue(message.contains(reason), message);
  }
}
