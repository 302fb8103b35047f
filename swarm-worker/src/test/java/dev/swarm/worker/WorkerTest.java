package dev.swarm.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.session.AgentListener;
import dev.swarm.worker.scripted.FaultyDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import dev.swarm.worker.scripted.ScriptedManager;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Peer;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.WeightedPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WorkerTest {
  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final FaultyDisk disk = new FaultyDisk();
  private final ScriptedManager manager = new ScriptedManager(loop);
  private final RecordingListener recordingListener = new RecordingListener();
  private String hostname = "host-1";
  private Worker worker = open();

  private static final class RecordingListener implements AgentListener {
    private final List<String> lost = new ArrayList<>();
    private final List<ByteString> roots = new ArrayList<>();
    private List<WeightedPeer> managers = List.of();
    private int renewals;

    @Override
    public void sessionLost(String cause, Duration retryIn) {
      lost.add(cause);
    }

    @Override
    public void managers(List<WeightedPeer> now) {
      managers = now;
    }

    @Override
    public void rootCertificates(ByteString pem) {
      roots.add(pem);
    }

    @Override
    public void renewCertificate() {
      renewals++;
    }
  }

  private Worker open() {
    return Worker.builder()
        .nodeId(() -> "n1")
        .currentHostname(() -> hostname)
        .engine(engine)
        .disk(disk)
        .eventLoop(loop)
        .clock(loop)
        .random(new SplittableRandom(1))
        .links(manager::connect)
        .managers(List.of("m1:2377"))
        .listener(recordingListener)
        .build();
  }

  @BeforeEach
  void start() {
    assertDone(worker.start());
    loop.passMillis(100);
    assertEquals(1, manager.registrations.size());
  }

  @Test
  void assignedTaskIsReportedRunningThenFailedAfterNonZeroExit() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    assertEquals("box-t1", last("t1").getContainer().getContainerId());
    engine.exit("t1", 7);
    loop.passMillis(100);
    assertEquals(TaskState.FAILED, last("t1").getState());
    assertEquals("task: non-zero exit (7)", last("t1").getErr());
    assertEquals(7, last("t1").getContainer().getExitCode());
    manager.remove("t1");
    loop.passMillis(100);
    assertEquals(0, disk.size());
    assertTrue(engine.boxes.isEmpty());
  }

  @Test
  void taskStaysReadyUntilDesiredStateIsRunning() {
    manager.assign(task("t1", TaskState.READY));
    loop.passMillis(5000);
    assertEquals(TaskState.READY, last("t1").getState());
    assertEquals(0, engine.starts);
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(500);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    manager.assign(task("t1", TaskState.READY));
    manager.assign(task("t1", TaskState.SHUTDOWN));
    loop.passMillis(500);
    assertEquals(TaskState.SHUTDOWN, last("t1").getState());
    assertTrue(engine.boxes.containsKey("t1"));
  }

  @Test
  void prepareErrorRejectsTaskAndStartErrorFailsIt() {
    engine.prepareFails = "no such image";
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    assertEquals(TaskState.REJECTED, last("t1").getState());
    assertEquals("no such image", last("t1").getErr());
    engine.prepareFails = "";
    engine.startFails = "port is already allocated";
    manager.assign(task("t2", TaskState.RUNNING));
    loop.passMillis(1000);
    assertEquals(TaskState.FAILED, last("t2").getState());
  }

  @Test
  void engineOutageDelaysTasksWithoutFailingThem() {
    manager.assign(task("t1", TaskState.READY));
    loop.passMillis(1000);
    engine.away = true;
    manager.assign(task("t1", TaskState.RUNNING));
    manager.assign(task("t2", TaskState.RUNNING));
    loop.passMillis(120_000);
    assertEquals(TaskState.STARTING, last("t1").getState());
    assertEquals(TaskState.PREPARING, last("t2").getState());
    assertEquals("the engine cannot be reached", last("t2").getErr());
    assertEquals(1, manager.registrations.size());
    engine.away = false;
    loop.passMillis(3000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    assertEquals(TaskState.RUNNING, last("t2").getState());
    assertEquals("", last("t2").getErr());
    assertEquals(2, engine.starts);
  }

  @Test
  void shutdownDuringEngineOutageCompletesSoonAfterRecovery() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    engine.away = true;
    manager.assign(task("t1", TaskState.SHUTDOWN));
    manager.assign(task("t2", TaskState.RUNNING));
    loop.passMillis(60_000);
    manager.assign(task("t2", TaskState.SHUTDOWN));
    loop.passMillis(60_000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    engine.away = false;
    loop.passMillis(2500);
    assertEquals(TaskState.SHUTDOWN, last("t1").getState());
    assertEquals(TaskState.SHUTDOWN, last("t2").getState());
    assertEquals(1, engine.starts);
  }

  @Test
  void engineChangeNotificationTriggersImmediateReregistration() {
    engine.restartAs("2");
    loop.passMillis(100);
    assertEquals(2, manager.registrations.size());
    assertEquals(
        "2", manager.registrations.getLast().getDescription().getEngine().getEngineVersion());
    engine.restartAs("2");
    loop.passMillis(60_000);
    assertEquals(2, manager.registrations.size(), "nothing is different");
  }

  @Test
  void taskShutDownDuringLongPreparationStopsImmediately() {
    engine.prepareMillis = 600_000;
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.assign(task("t1", TaskState.SHUTDOWN));
    loop.passMillis(1000);
    assertEquals(TaskState.SHUTDOWN, last("t1").getState());
  }

  @Test
  void workerRestartKeepsContainersRunning() {
    manager.assign(task("t1", TaskState.RUNNING));
    manager.assign(task("t2", TaskState.RUNNING));
    loop.passMillis(1000);
    worker.close();
    loop.passMillis(5000);
    assertEquals(2, engine.starts);
    manager.assigned.remove("t2");
    worker = open();
    assertDone(worker.start());
    loop.passMillis(5000);
    assertEquals(2, engine.starts);
    assertTrue(engine.isRunning("t1"));
    assertFalse(engine.boxes.containsKey("t2"));
    engine.exit("t1", 0);
    loop.passMillis(100);
    assertEquals(TaskState.COMPLETE, last("t1").getState());
  }

  @Test
  void containersWithoutTaskRecordAreRemoved() {
    worker.close();
    engine.boxes.put("stray", new ScriptedEngine.FakeContainer());
    worker = open();
    assertDone(worker.start());
    loop.passMillis(1000);
    assertTrue(engine.boxes.isEmpty());
  }

  @Test
  void heartbeatIntervalEqualsPeriodSetByManager() {
    manager.periodMillis = 700;
    loop.passMillis(10_000);
    List<Long> heartbeats = List.copyOf(manager.heartbeats);
    for (int i = 4; i < heartbeats.size(); i++) {
      assertEquals(700, heartbeats.get(i) - heartbeats.get(i - 1));
    }
    assertTrue(manager.hedges.isEmpty());
  }

  @Test
  void slowHeartbeatRepliesDoNotCauseNewConnectionPerHeartbeat() {
    manager.heartbeatReplyMillis = 700;
    loop.passMillis(3000);
    manager.hedges.clear();
    loop.passMillis(30_000);
    assertEquals(List.of(), manager.hedges);
    assertEquals(1, manager.registrations.size());
  }

  @Test
  void slowLeaderOfALargeClusterCausesNoNewConnectionsEvenInANewSession() {
    manager.periodMillis = 25_000;
    loop.passMillis(30_000);
    manager.heartbeatReplyMillis = 7000;
    loop.passMillis(100_000);
    manager.reset();
    loop.passMillis(100_000);
    assertEquals(List.of(), manager.hedges);
    assertEquals(2, manager.registrations.size());
  }

  @Test
  void lateHeartbeatReplyCancelsHeartbeatRetriesSentOnNewConnections() {
    loop.passMillis(2000);
    manager.freshUnresponsive = true;
    manager.heartbeatReplyMillis = 700;
    loop.passMillis(3000);
    assertTrue(manager.hedgeReplies.size() > 1);
    assertTrue(manager.hedgeReplies.stream().allMatch(reply -> reply.isCancelled()));
    assertEquals(1, manager.registrations.size());
  }

  @Test
  void unansweredHeartbeatIsRepeatedOnNewConnection() {
    loop.passMillis(2000);
    manager.standingUnresponsive = true;
    manager.freshUnresponsive = true;
    loop.passMillis(2000);
    manager.freshUnresponsive = false;
    long healed = loop.millis();
    loop.passMillis(1000);
    assertEquals(1, manager.registrations.size());
    assertTrue(recordingListener.lost.isEmpty(), recordingListener.lost::toString);
    // A fresh connection is tried every 250 ms: half of the period of 500 ms.
    assertTrue(manager.hedges.getFirst() - healed <= 250, manager.hedges::toString);
    manager.standingUnresponsive = false;
    loop.passMillis(1000);
    assertEquals(1, manager.registrations.size());
  }

  @Test
  void stalledPersistentConnectionEndsSession() {
    loop.passMillis(1000);
    manager.standingUnresponsive = true;
    loop.passMillis(12_000);
    manager.standingUnresponsive = false;
    assertEquals(
        List.of(
            "this node's connection to the manager is stalled: heartbeats succeed only on new"
                + " connections"),
        recordingListener.lost.subList(0, 1));
    loop.passMillis(10_000);
    assertTrue(manager.registrations.size() >= 2);
  }

  @Test
  void workerPausedFor20SecondsKeepsItsManagerSession() {
    manager.assign(task("t1", TaskState.RUNNING));
    for (int i = 0; i < 5; i++) {
      loop.passMillis(3000);
      manager.standingUnresponsive = true;
      manager.freshUnresponsive = true;
      loop.passMillis(1000);
      loop.pause(Duration.ofSeconds(20));
      manager.standingUnresponsive = false;
      manager.freshUnresponsive = false;
    }
    loop.passMillis(20_000);
    assertEquals(1, manager.registrations.size());
    assertTrue(recordingListener.lost.isEmpty(), recordingListener.lost::toString);
    assertEquals(TaskState.RUNNING, last("t1").getState());
  }

  @Test
  void sessionIsLostWhenAllHeartbeatsTimeOut() {
    loop.passMillis(1000);
    manager.standingUnresponsive = true;
    manager.freshUnresponsive = true;
    loop.passMillis(6000);
    assertEquals("the manager did not answer a heartbeat", recordingListener.lost.getFirst());
  }

  private void threeManagers() {
    List<WeightedPeer> managers = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      Peer peer = Peer.newBuilder().setNodeId("m" + i).setAddr("m" + i + ":2377").build();
      managers.add(WeightedPeer.newBuilder().setPeer(peer).setWeight(10).build());
    }
    manager.send(SessionMessage.newBuilder().addAllManagers(managers).build());
  }

  @Test
  void workerReregistersWithin5SecondsWhenAManagerHangs() {
    threeManagers();
    loop.passMillis(100);
    for (int i = 0; i < 90; i++) {
      int before = manager.registrations.size();
      manager.frozen = "m" + (1 + i % 3) + ":2377";
      if (!manager.addresses.getLast().equals(manager.frozen)) {
        manager.reset(); // like a follower that has lost its leader
      }
      loop.passMillis(4700); // the time that a new leader waits for the node
      assertEquals(before + 1, manager.registrations.size(), "after loss " + i);
    }
  }

  @Test
  void reconnectPrefersSameManagerUnlessItTimedOut() {
    threeManagers();
    for (int i = 0; i < 20; i++) {
      loop.passMillis(10_000);
      manager.reset();
      loop.passMillis(500);
    }
    assertEquals(Set.of("m1:2377"), Set.copyOf(manager.addresses));
    loop.passMillis(10_000);
    manager.addresses.clear();
    manager.standingUnresponsive = true;
    manager.freshUnresponsive = true;
    loop.passMillis(3500);
    assertEquals(1, manager.addresses.size(), "it does not hold on to one that says nothing");
    assertNotEquals("m1:2377", manager.addresses.getFirst());
  }

  @Test
  void gracefulStopNotifiesManagerAndKeepsContainers() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    CompletionStage<Void> taken = worker.takeBreak();
    loop.passMillis(100);
    assertTrue(taken.toCompletableFuture().isDone());
    assertEquals(1, manager.breaks);
    loop.passMillis(60_000);
    assertEquals(1, manager.registrations.size());
    assertTrue(engine.boxes.containsKey("t1"));
  }

  @Test
  void gracefulStopDuringANewRegistrationNotifiesManager() {
    loop.passMillis(1000);
    worker.reconnect("the description changed");
    CompletionStage<Void> taken = worker.takeBreak();
    loop.passMillis(500);
    assertTrue(taken.toCompletableFuture().isDone());
    assertEquals(1, manager.breaks);
  }

  @Test
  void gracefulStopCompletesEvenIfManagerDoesNotReply() {
    manager.standingUnresponsive = true;
    CompletionStage<Void> taken = worker.takeBreak();
    loop.passMillis(2500);
    assertTrue(taken.toCompletableFuture().isDone());
  }

  @Test
  void workerReconnectsAfterOutageAndResendsTaskStatuses() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.refusing = true;
    manager.reset();
    loop.passMillis(60_000);
    manager.refusing = false;
    manager.reports.clear();
    loop.passMillis(2500);
    assertEquals(2, manager.registrations.size());
    assertEquals("session-1", manager.registrations.get(1).getSessionId());
    assertEquals(TaskState.RUNNING, last("t1").getState());
    assertEquals(1, engine.starts);
    assertTrue(
        recordingListener.lost.size() < 200,
        () -> recordingListener.lost.size() + " tries in a minute");
  }

  @Test
  void unansweredRegistrationTimesOutAfterFiveSeconds() {
    manager.mute = true;
    manager.reset();
    loop.passMillis(6000);
    assertTrue(
        recordingListener.lost.contains(
            "the manager did not answer this node's registration request"));
  }

  @Test
  void missedAssignmentsMessageRestartsSession() {
    manager.skipVersion();
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(3000);
    assertEquals(2, manager.registrations.size());
    assertEquals(TaskState.RUNNING, last("t1").getState());
  }

  @Test
  void changedNodeDescriptionTriggersReregistration() {
    engine.version = "2";
    loop.passMillis(21_000);
    assertEquals(2, manager.registrations.size());
    assertEquals("2", manager.registrations.get(1).getDescription().getEngine().getEngineVersion());
    loop.passMillis(60_000);
    assertEquals(2, manager.registrations.size());
  }

  @Test
  void newHostNameIsReportedUnlessItIsEmpty() {
    for (String name : List.of("renamed", "")) {
      hostname = name;
      loop.passMillis(21_000);
      assertEquals("renamed", manager.registrations.getLast().getDescription().getHostname());
    }
  }

  @Test
  void workerThatIsRefusedAsACopyRemovesItsTasksAndTellsLaterLeaders() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.refusal = "this" + AgentLink.COPY_OF_NODE + "n1";
    manager.refusing = true;
    manager.reset();
    loop.passMillis(30_000);
    assertTrue(engine.boxes.isEmpty());
    manager.refusing = false;
    loop.passMillis(3000);
    assertTrue(manager.registrations.getLast().getRefusedAsCopy());
  }

  @Test
  void duplicateSessionMessagesReachListenerOnce() {
    SessionMessage.Builder message =
        SessionMessage.newBuilder()
            .setSessionId("session-1")
            .setRootCA(ByteString.copyFromUtf8("r"));
    message.addManagersBuilder().setPeer(Peer.newBuilder().setAddr("m2:2377")).setWeight(10);
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getCertificateBuilder().getStatusBuilder().setState(IssuanceStatus.State.ROTATE);
    manager.send(message.setNode(node).build());
    node.getStatusBuilder().setMessage("status does not count");
    manager.send(message.setNode(node).build());
    // An empty manager list must be ignored, or the node could not reconnect.
    manager.send(SessionMessage.newBuilder().setSessionId("session-1").build());
    loop.passMillis(100);
    assertEquals(1, recordingListener.renewals);
    assertEquals(1, recordingListener.roots.size());
    assertEquals("m2:2377", recordingListener.managers.getFirst().getPeer().getAddr());
    CompletionStage<List<String>> known = worker.managers();
    loop.passMillis(1);
    assertEquals(List.of("m2:2377"), known.toCompletableFuture().getNow(List.of()));
  }

  @Test
  void leaveRemovesAllContainersAndTaskRecords() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    CompletionStage<Void> left = worker.leave();
    loop.passMillis(1000);
    assertDone(left);
    assertTrue(engine.boxes.isEmpty());
    assertEquals(0, disk.size());
    assertEquals(1, manager.registrations.size());
  }

  @Test
  void logLinesAreSentOnlyOnceManagerCanReceiveThem() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    engine.lines = 500;
    manager.publicationsReady = false;
    manager.send(subscription(false).build());
    loop.passMillis(1000);
    assertTrue(manager.published.isEmpty());
    manager.publicationsReady = true;
    loop.passMillis(1000);
    assertEquals(500, lines());
    assertTrue(manager.published.getLast().getClose());
    assertEquals("t1", manager.published.getFirst().getMessages(0).getContext().getTaskId());
  }

  @Test
  void logFollowSubscriptionIncludesTasksStartedLater() {
    manager.send(subscription(true).build());
    loop.passMillis(100);
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    assertEquals(3, lines());
    manager.send(SubscriptionMessage.newBuilder().setId("sub").setClose(true).build());
    loop.passMillis(100);
    assertTrue(manager.published.getLast().getClose());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logsIncludeTaskThatAwaitsItsFirstHealthCheck(boolean follow) {
    engine.healthMillis = 60_000;
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.send(subscription(follow).build());
    loop.passMillis(1000);
    assertEquals(TaskState.STARTING, last("t1").getState());
    assertEquals(3, lines());
    loop.passMillis(60_000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    assertEquals(3, lines());
  }

  @Test
  void logFollowerReceivesAllLinesOfLaterTaskBeforeItIsHealthy() {
    engine.healthMillis = 60_000;
    SubscriptionMessage.Builder onlyNewLines = subscription(true);
    onlyNewLines.getOptionsBuilder().setTail(-1);
    manager.send(onlyNewLines.build());
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    assertEquals(TaskState.STARTING, last("t1").getState());
    assertEquals(3, lines());
  }

  @Test
  void logsIncludeTaskThatFailedBeforeItWasRunning() {
    engine.startFails = "unhealthy container";
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.send(subscription(false).build());
    loop.passMillis(1000);
    assertEquals(TaskState.FAILED, last("t1").getState());
    assertEquals(3, lines());
  }

  @Test
  void logThatEndsWithAnErrorSaysSo() {
    engine.logFails = "the engine stopped";
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    manager.send(subscription(false).build());
    loop.passMillis(1000);
    assertEquals(4, lines());
    assertEquals("(some output is missing: the engine stopped)\n", lastLine());
  }

  @Test
  void logRequestBeyondTheNodesLimitSaysSo() {
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(1000);
    engine.lines = 0;
    for (int i = 0; i < 65; i++) {
      manager.send(subscription(true).setId("sub" + i).build());
    }
    loop.passMillis(1000);
    assertEquals(1, lines());
    assertTrue(lastLine().contains("limit of 64 concurrent log streams"), lastLine());
    assertTrue(manager.published.getLast().getClose());
  }

  private String lastLine() {
    return manager.published.stream()
        .flatMap(message -> message.getMessagesList().stream())
        .toList()
        .getLast()
        .getData()
        .toStringUtf8();
  }

  @Test
  void taskStatusIsReportedEvenIfDiskIsFull() {
    disk.broken = true;
    manager.assign(task("t1", TaskState.RUNNING));
    loop.passMillis(5000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    disk.broken = false;
    loop.passMillis(2000);
    assertEquals(1, disk.size());
  }

  private static SubscriptionMessage.Builder subscription(boolean follow) {
    return SubscriptionMessage.newBuilder()
        .setId("sub")
        .setSelector(LogSelector.newBuilder().addServiceIds("svc"))
        .setOptions(LogSubscriptionOptions.newBuilder().setFollow(follow));
  }

  private int lines() {
    return manager.published.stream().mapToInt(message -> message.getMessagesCount()).sum();
  }

  private TaskStatus last(String taskId) {
    return manager.reports(taskId).getLast();
  }

  private void assertDone(CompletionStage<Void> stage) {
    loop.passMillis(0);
    assertTrue(stage.toCompletableFuture().isDone());
  }

  private static Task task(String id, TaskState desired) {
    return Task.newBuilder()
        .setId(id)
        .setServiceId("svc")
        .setNodeId("n1")
        .setDesiredState(desired)
        .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
        .build();
  }
}
