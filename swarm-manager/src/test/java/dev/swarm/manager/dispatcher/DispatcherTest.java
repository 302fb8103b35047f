package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.ClusterControl;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import docker.swarmkit.v1.WeightedPeer;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the dispatcher from an agent's side, with a single in-memory log and virtual time. */
class DispatcherTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final NodeId OTHER = new NodeId("n2");
  private static final Duration TIMEOUT =
      HeartbeatTiming.of(2, Duration.ZERO).dockerEngineTimeout();
  private static final Duration SOON = Duration.ofMillis(50);

  private final VirtualTime time = new VirtualTime();
  private CompletionStage<Void> caughtUp = CompletableFuture.completedFuture(null);

  private final AtomicInteger drawn = new AtomicInteger();
  private boolean proposalsFail;
  private Duration commitDelay = Duration.ZERO;
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), this::afterCommitDelay);
  private final ControlLoop control =
      new ControlLoop(failingOnRequest(log), time, time, this::id, new Controllers(List.of()));
  private final Dispatcher dispatcher =
      new Dispatcher(control, time, time, this::id, DispatcherTest::managers, () -> caughtUp);

  DispatcherTest() {
    control.listen(dispatcher);
    log.start(control.stateMachine());
    time.pass(SOON);
    List<Change> changes = new ArrayList<>(List.of(node(NODE), node(OTHER)));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
    ServiceId web = new ServiceId("web");
    changes.add(
        new Change.PutService(Service.create(web, spec.build(), Endpoint.getDefaultInstance(), 1)));
    for (String task : List.of("mine", "theirs")) {
      Slot slot = new Slot.Replica(task.length());
      TaskId id = new TaskId(task);
      NodeId node = task.equals("mine") ? NODE : OTHER;
      changes.add(new Change.CreateTask(id, web, slot, NodeId.NONE, TaskState.RUNNING, false));
      changes.add(Change.AdvanceTask.report(id, status(TaskState.PENDING)));
      changes.add(new Change.AssignTask(id, node));
    }
    commit(changes);
  }

  private void afterCommitDelay(Runnable work) {
    Cancellable _ = time.schedule(commitDelay, work);
  }

  private ReplicatedLog failingOnRequest(ReplicatedLog working) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            proposalsFail && method.getName().equals("propose")
                ? CompletableFuture.failedFuture(new IOException("the disk is full"))
                : method.invoke(working, arguments);
    return (ReplicatedLog)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ReplicatedLog.class}, handler);
  }

  private static Change node(NodeId id) {
    return new Change.PutNode(
        new Node(
            id,
            Meta.NONE,
            NodeSpec.getDefaultInstance(),
            NodeDescription.getDefaultInstance(),
            Node.Status.NEW,
            Certificate.getDefaultInstance(),
            NodeRole.WORKER));
  }

  private static TaskStatus status(TaskState state) {
    return TaskStatus.of(state, Instant.EPOCH, "");
  }

  private void commit(List<Change> changes) {
    assertEquals(true, result(control.submit((d, c) -> Verdict.accept(changes, s -> true))));
  }

  private <R> R result(CompletionStage<R> stage) {
    time.pass(SOON);
    return stage.toCompletableFuture().getNow(null);
  }

  private Rejection rejection(CompletionStage<?> stage) {
    time.pass(SOON);
    CompletionException e =
        assertThrows(CompletionException.class, () -> stage.toCompletableFuture().getNow(null));
    return assertInstanceOf(RejectedException.class, e.getCause()).rejection();
  }

  private RecordingReceiver<SessionMessage> register(NodeId node) {
    return register(node, SessionRequest.getDefaultInstance());
  }

  private RecordingReceiver<SessionMessage> register(NodeId node, SessionRequest request) {
    RecordingReceiver<SessionMessage> session = new RecordingReceiver<>();
    Cancellable _ = dispatcher.session(node, "192.0.2.9", request, session);
    time.pass(SOON);
    return session;
  }

  private RecordingReceiver<AssignmentsMessage> assignments(NodeId node, String session) {
    RecordingReceiver<AssignmentsMessage> stream = new RecordingReceiver<>();
    Cancellable _ =
        dispatcher.assignments(
            node, AssignmentsRequest.newBuilder().setSessionId(session).build(), stream);
    time.pass(SOON);
    return stream;
  }

  private CompletionStage<HeartbeatResponse> heartbeat(NodeId node, String session) {
    return dispatcher.heartbeat(node, HeartbeatRequest.newBuilder().setSessionId(session).build());
  }

  private CompletionStage<UpdateTaskStatusResponse> report(
      NodeId node, String session, String task, TaskState state) {
    UpdateTaskStatusRequest.Builder request =
        UpdateTaskStatusRequest.newBuilder().setSessionId(session);
    request.addUpdatesBuilder().setTaskId(task).setStatus(ToWire.status(status(state)));
    return dispatcher.updateTaskStatus(node, request.build());
  }

  private TaskState stateOf(String task) {
    return control.snapshot().tasks().find(new TaskId(task)).orElseThrow().state();
  }

  private boolean isReady(NodeId node) {
    return control.snapshot().nodes().find(node).orElseThrow().isReady();
  }

  private static String sessionId(RecordingReceiver<SessionMessage> session) {
    return session.messages.getFirst().getSessionId();
  }

  private void pauseOrchestration(boolean paused) {
    var object =
        docker.swarmkit.v1.Cluster.newBuilder()
            .setFeatureLevel(FeatureLevel.known())
            .setHoldsStill(paused)
            .build();
    commit(List.of(new Change.PutCluster(new Cluster("cluster", Meta.NONE, object))));
  }

  @Test
  void dockerEngineNodeKeepsItsSessionAndGetsItsTasksWhenOrchestrationResumes() {
    pauseOrchestration(true);
    RecordingReceiver<SessionMessage> session = register(NODE);
    RecordingReceiver<AssignmentsMessage> stream = assignments(NODE, sessionId(session));
    assertEquals(List.of(), stream.messages);

    pauseOrchestration(false);

    assertEquals("", session.closed);
    assertEquals(1, stream.messages.size());
    assertEquals(Set.of("mine"), FakeAgent.of(stream.messages.getFirst()).tasks.keySet());
  }

  @Test
  void restoreWaitsForANodesTaskReportOnlyWhileTheNodeSendsHeartbeats() {
    pauseOrchestration(true);
    SessionRequest.Builder daemon = SessionRequest.newBuilder();
    daemon
        .getDescriptionBuilder()
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName("container");
    String session = sessionId(register(NODE, daemon.build()));
    time.pass(Duration.ofMinutes(1));
    var _ = result(heartbeat(NODE, session));

    CompletionStage<?> whileAlive = dispatcher.returned();
    time.pass(Duration.ofMinutes(1));

    assertTrue(rejection(whileAlive).message().contains("has not reported its tasks"));
    assertEquals(List.of(), result(dispatcher.returned()));
  }

  @Test
  void registeredNodeIsReadyAndReceivesSessionMessage() {
    RecordingReceiver<SessionMessage> session = register(NODE);
    assertEquals("", session.closed);
    assertTrue(isReady(NODE));
    SessionMessage first = session.messages.getFirst();
    assertEquals(Optional.empty(), AgentMessageValidator.problem(first));
    assertEquals(NODE.value(), first.getNode().getId());
    Duration period = Durations.toJava(result(heartbeat(NODE, sessionId(session))).getPeriod());
    assertEquals(Duration.ofMillis(300), period);
  }

  @Test
  void nodeStatusMessageReportsUnresponsiveEngine() {
    NodeDescription.Builder away = NodeDescription.newBuilder();
    away.getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName(Node.ENGINE_AWAY);
    register(NODE, SessionRequest.newBuilder().setDescription(away).build());
    assertTrue(isReady(NODE));
    assertTrue(message(NODE).contains("does not respond"), message(NODE));
    register(NODE);
    assertEquals("", message(NODE));
  }

  private String message(NodeId node) {
    return control.snapshot().nodes().find(node).orElseThrow().status().message();
  }

  @Test
  void unknownNodeCannotRegister() {
    assertEquals("node not registered", register(new NodeId("gone")).closed);
  }

  @Test
  void losingLeadershipDuringRegistrationOpensNoSession() {
    control.listen(
        new CommitListener() {
          @Override
          public void committed(Snapshot snapshot, List<Delta> deltas) {
            dispatcher.leading(false);
          }
        });
    RecordingReceiver<SessionMessage> session = register(NODE);
    assertEquals("this manager is not the leader", session.closed);
    assertEquals(0, session.messages.size());
  }

  @Test
  void newSessionInvalidatesPreviousSession() {
    RecordingReceiver<SessionMessage> old = register(NODE);
    RecordingReceiver<SessionMessage> fresh = register(NODE);
    assertEquals(
        "this session was closed because the node opened another session with the manager",
        old.closed);
    assertNotEquals(sessionId(old), sessionId(fresh));
    for (String invalid : List.of("", "made-up", sessionId(old))) {
      assertEquals(Rejection.Kind.INVALID, rejection(heartbeat(NODE, invalid)).kind());
      assertEquals(
          Rejection.invalid("session invalid"),
          rejection(report(NODE, invalid, "mine", TaskState.RUNNING)));
      assertEquals("session invalid", assignments(NODE, invalid).closed);
    }
    assertEquals("session invalid", assignments(OTHER, sessionId(fresh)).closed);
    assertEquals("", assignments(NODE, sessionId(fresh)).closed);
  }

  @Test
  void fourthRegistrationWithinEightSecondsIsRejected() {
    for (int i = 0; i < 3; i++) {
      assertEquals("", register(NODE).closed);
    }
    RecordingReceiver<SessionMessage> fourth = register(NODE);
    assertTrue(fourth.closed.contains("exceeded rate limit"), fourth.closed);
    assertEquals(0, fourth.messages.size());
    assertEquals("", register(OTHER).closed, "others pay nothing for it");
    time.pass(Duration.ofSeconds(8));
    assertEquals("", register(NODE).closed);
  }

  @Test
  void registrationsThatTimedOutDoNotLockTheNodeOut() {
    SessionRequest retry = SessionRequest.newBuilder().setSessionId("before the outage").build();
    for (int i = 0; i < 12; i++) {
      assertEquals("", register(NODE, retry).closed);
    }
    assertTrue(register(NODE, retry).closed.contains("exceeded rate limit"));
  }

  @Test
  void nodeRegistersAgainAfterLateRegistrationsHaveReplacedItsSession() {
    SessionRequest retry = SessionRequest.newBuilder().setSessionId("before the outage").build();
    String replaced = sessionId(register(NODE, retry));
    for (int i = 0; i < 3; i++) {
      register(NODE, retry);
    }

    assertEquals(
        "", register(NODE, SessionRequest.newBuilder().setSessionId(replaced).build()).closed);
  }

  @Test
  void rateLimitedNodeIsNotMarkedDown() {
    for (int i = 0; i < 3; i++) {
      register(NODE);
    }
    for (int i = 0; i < 14; i++) {
      assertTrue(register(NODE).closed.contains("exceeded rate limit"));
      time.pass(Duration.ofMillis(450));
    }
    assertTrue(isReady(NODE));
  }

  @Test
  void nodeCanReportStatusOnlyForItsOwnTasks() {
    String session = sessionId(register(NODE));
    result(report(NODE, session, "mine", TaskState.RUNNING));
    assertEquals(TaskState.RUNNING, stateOf("mine"));
    Rejection refused = rejection(report(NODE, session, "theirs", TaskState.FAILED));
    assertEquals(Rejection.Kind.PERMISSION_DENIED, refused.kind());
    assertEquals(TaskState.ASSIGNED, stateOf("theirs"));
    assertEquals(
        UpdateTaskStatusResponse.getDefaultInstance(),
        result(report(NODE, session, "long gone", TaskState.FAILED)));
    result(report(NODE, session, "mine", TaskState.STARTING));
    assertEquals(TaskState.RUNNING, stateOf("mine"), "a state never goes back");
  }

  @Test
  void laterReportDoesNotChangeTerminalTaskState() {
    String session = sessionId(register(NODE));
    result(report(NODE, session, "mine", TaskState.COMPLETE));
    // A node that lost its disk has no record of the task, and reports it as shut down.
    String next = sessionId(register(NODE));
    assertEquals(
        UpdateTaskStatusResponse.getDefaultInstance(),
        result(report(NODE, next, "mine", TaskState.SHUTDOWN)),
        "it need not say so again");
    assertEquals(TaskState.COMPLETE, stateOf("mine"));
  }

  @Test
  void firstOfTwoConcurrentTerminalReportsWins() {
    String session = sessionId(register(NODE));
    var first = report(NODE, session, "mine", TaskState.COMPLETE);
    var second = report(NODE, session, "mine", TaskState.SHUTDOWN);
    result(first);
    result(second);
    assertEquals(TaskState.COMPLETE, stateOf("mine"));
  }

  @Test
  void nodeReceivesOnlyItsOwnTasksAndTheirChanges() {
    String session = sessionId(register(NODE));
    RecordingReceiver<AssignmentsMessage> stream = assignments(NODE, session);
    FakeAgent agent = FakeAgent.of(stream.messages.getFirst());
    assertEquals(Set.of("mine"), agent.tasks.keySet());
    commit(List.of(Change.AdvanceTask.desire(new TaskId("theirs"), TaskState.SHUTDOWN)));
    assertEquals(1, stream.messages.size());
    commit(List.of(Change.AdvanceTask.desire(new TaskId("mine"), TaskState.SHUTDOWN)));
    commit(List.of(new Change.RemoveTask(new TaskId("mine"))));
    assertEquals(3, stream.messages.size());
    stream.messages.stream().skip(1).forEach(agent::take);
    assertEquals(Set.of(), agent.tasks.keySet());
  }

  @Test
  void missedHeartbeatsMarkNodeDownAndCloseSession() {
    RecordingReceiver<SessionMessage> session = register(NODE);
    RecordingReceiver<AssignmentsMessage> stream = assignments(NODE, sessionId(session));
    time.pass(HeartbeatTiming.of(2, Duration.ZERO).dockerEngineTimeout().plusSeconds(1));
    assertEquals("node must disconnect", session.closed);
    assertEquals("node must disconnect", stream.closed);
    assertFalse(isReady(NODE));
    assertEquals(Rejection.Kind.INVALID, rejection(heartbeat(NODE, sessionId(session))).kind());
  }

  @Test
  void repeatedVerdictSparesANodeWhoseRegistrationIsBeingCommitted() {
    register(NODE);
    proposalsFail = true;
    time.pass(TIMEOUT.plusSeconds(1));
    proposalsFail = false;
    commitDelay = Duration.ofSeconds(1);
    SessionRequest.Builder rebooted = SessionRequest.newBuilder();
    rebooted.getDescriptionBuilder().setBootId("second");

    RecordingReceiver<SessionMessage> session = register(NODE, rebooted.build());
    time.pass(commitDelay.multipliedBy(3));

    assertEquals("", session.closed);
    assertTrue(isReady(NODE));
  }

  @Test
  void nodeStaysReadyIfItsHeartbeatIsStillUnreadAtTheTimeout() {
    String session = sessionId(register(NODE));
    CompletableFuture<Void> reading = new CompletableFuture<>();
    caughtUp = reading;
    time.pass(TIMEOUT.plusSeconds(1));
    assertTrue(isReady(NODE), "it is not known yet what waits in the sockets");
    result(heartbeat(NODE, session));
    reading.complete(null);
    time.pass(SOON);
    assertTrue(isReady(NODE));
    caughtUp = CompletableFuture.completedFuture(null);
    time.pass(TIMEOUT.plusSeconds(1));
    assertFalse(isReady(NODE), "then it is silent indeed");
  }

  @Test
  void nodeTimesOutEvenIfReceiveBacklogNeverDrains() {
    register(NODE);
    caughtUp = new CompletableFuture<>();
    time.pass(TIMEOUT.plus(NodeFailureDetector.CATCH_UP_WITHIN).plusSeconds(1));
    assertFalse(isReady(NODE));
  }

  @Test
  void managerPauseResetsHeartbeatTimeout() {
    String session = sessionId(register(NODE));
    for (int i = 0; i < 5; i++) {
      time.pause(Duration.ofSeconds(3));
      time.pass(TIMEOUT.minusMillis(200));
    }
    assertTrue(isReady(NODE));
    result(heartbeat(NODE, session));
    assertTrue(isReady(NODE));
  }

  @Test
  void nodesGetTheFullTimeToRegisterAgainAfterNewLeaderWasPaused() {
    commit(List.of(hostname(OTHER)));
    succeed(SOON);
    time.pass(NodeFailureDetector.REGISTER_WITHIN.minusSeconds(2));
    assertFalse(isDown(OTHER));
    time.pause(Duration.ofMinutes(1));
    time.pass(NodeFailureDetector.REGISTER_WITHIN.minusSeconds(1));
    assertFalse(isDown(OTHER));
    time.pass(Duration.ofSeconds(2));
    assertTrue(isDown(OTHER));
  }

  /** Makes this manager the leader, {@code without} after it lost the leader {@link #OTHER}. */
  private void succeed(Duration without) {
    dispatcher.leadership(new Leadership(OTHER.value(), 1, false));
    dispatcher.leading(false);
    dispatcher.leadership(new Leadership("", 1, false));
    time.pass(without);
    dispatcher.leadership(new Leadership("m", 2, true));
    dispatcher.leading(true);
    time.pass(SOON);
  }

  @Test
  void newLeaderMarksItsPredecessorDownFirstAndThenAWorkerThatFailedWithIt() {
    createCluster();
    registerNative(NODE);
    registerNative(OTHER);
    succeed(SOON);
    assertDownAfter(OTHER, Duration.ofMillis(2300));
    assertTrue(holdUntil(OTHER).isBefore(time.now()));
    assertDownAfter(NODE, Duration.ofSeconds(2));
  }

  @Test
  void replyToDuplicateTaskStatusIsDelayedOnlyWhileManyNodesReconnect() {
    commit(List.of(hostname(OTHER)));
    succeed(SOON);
    String session = register(NODE).messages.getFirst().getSessionId();
    UpdateTaskStatusRequest.Builder running =
        UpdateTaskStatusRequest.newBuilder().setSessionId(session);
    running
        .addUpdatesBuilder()
        .setTaskId("mine")
        .getStatusBuilder()
        .setState(docker.swarmkit.v1.TaskState.RUNNING);
    UpdateTaskStatusRequest.Builder failed = running.clone();
    failed.getUpdatesBuilder(0).getStatusBuilder().setState(docker.swarmkit.v1.TaskState.FAILED);
    var first = dispatcher.updateTaskStatus(NODE, running.build()).toCompletableFuture();
    assertFalse(first.isDone(), "a new status waits for its commit");
    time.pass(SOON);
    assertTrue(dispatcher.updateTaskStatus(NODE, running.build()).toCompletableFuture().isDone());

    List<NodeId> others = new ArrayList<>();
    for (int i = 0; i < PendingRegistrations.MASS_RETURN_SESSIONS_MIN; i++) {
      others.add(new NodeId("returning" + i));
    }
    commit(others.stream().map(DispatcherTest::node).toList());
    for (NodeId other : others) {
      Cancellable _ =
          dispatcher.session(
              other, "192.0.2.9", SessionRequest.getDefaultInstance(), new RecordingReceiver<>());
    }
    time.pass(HeartbeatTimeoutChecker.CHECK_INTERVAL.multipliedBy(2));
    var repeated = dispatcher.updateTaskStatus(NODE, running.build()).toCompletableFuture();
    var changed = dispatcher.updateTaskStatus(NODE, failed.build()).toCompletableFuture();
    time.pass(SOON);
    assertTrue(changed.isDone());
    assertFalse(repeated.isDone());
    time.pass(TaskStatusReceiver.KNOWN_STATUS_DELAY);
    assertEquals(UpdateTaskStatusResponse.getDefaultInstance(), repeated.getNow(null));
  }

  @Test
  void agentThatAbandonsItsSessionWhileManyNodesReconnectHasTimeToRegisterAgain() {
    List<NodeId> others = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      others.add(new NodeId("returning" + i));
    }
    commit(others.stream().map(DispatcherTest::node).toList());
    commit(others.stream().map(this::hostname).toList());
    succeed(SOON);
    // These two agents stop waiting just before the overloaded leader answers them.
    register(NODE);
    register(OTHER);
    for (int i = 0; i < others.size(); i++) {
      Cancellable _ =
          dispatcher.session(
              others.get(i),
              "192.0.2.9",
              SessionRequest.getDefaultInstance(),
              new RecordingReceiver<>());
      time.pass(Duration.ofMillis(i < 50 ? 10 : 600));
    }
    time.pass(Duration.ofSeconds(8)); // Docker Engine's longest backoff
    assertFalse(isDown(NODE));
    register(NODE);
    time.pass(Duration.ofSeconds(3));
    assertTrue(isReady(NODE));
    assertTrue(isDown(OTHER), "an agent that never returns");
  }

  @Test
  void abandonedSessionThatOutlastsAMassReturnLeavesTimeToRegisterAgain() {
    List<NodeId> others = new ArrayList<>();
    for (int i = 0; i < PendingRegistrations.MASS_RETURN_SESSIONS_MIN; i++) {
      others.add(new NodeId("returning" + i));
    }
    commit(others.stream().map(DispatcherTest::node).toList());
    succeed(SOON);
    for (NodeId other : others) {
      Cancellable _ =
          dispatcher.session(
              other, "192.0.2.9", SessionRequest.getDefaultInstance(), new RecordingReceiver<>());
    }
    register(NODE);
    register(OTHER);
    time.pass(Duration.ofSeconds(2));
    periodGiven(OTHER, register(OTHER).messages.getFirst().getSessionId());

    time.pass(Duration.ofSeconds(10));
    assertTrue(isDown(OTHER), "an agent that has used its session");
    assertFalse(isDown(NODE));
    time.pass(NodeFailureDetector.REGISTER_WITHIN);
    assertTrue(isDown(NODE));
  }

  @Test
  void nodesGetTheFullTimeToRegisterAfterALongTimeWithoutLeader() {
    registerNative(NODE);
    succeed(Duration.ofSeconds(9));
    time.pass(NodeFailureDetector.REGISTER_WITHIN.minusSeconds(1));
    assertFalse(isDown(NODE));
    time.pass(Duration.ofSeconds(2));
    assertTrue(isDown(NODE));
  }

  @Test
  void newLeaderGivesNodesFullRegistrationTimeAfterProcessPause() {
    registerNative(NODE);
    succeed(SOON);
    time.pause(Duration.ofSeconds(2));
    time.pass(NodeFailureDetector.REGISTER_WITHIN.minusSeconds(1));
    assertFalse(isDown(NODE));
  }

  private static final Duration NATIVE_TIMEOUT = HeartbeatTiming.of(2, Duration.ZERO).timeout();
  private static final Duration LONG_PERIOD = Duration.ofSeconds(20);

  private String registerNative(NodeId node) {
    NodeDescription.Builder description = NodeDescription.newBuilder().setHostname("host");
    description
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName("container");
    return sessionId(
        register(node, SessionRequest.newBuilder().setDescription(description).build()));
  }

  private void createCluster() {
    docker.swarmkit.v1.Cluster cluster =
        docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known()).build();
    commit(List.of(new Change.PutCluster(new Cluster("c", Meta.NONE, cluster))));
  }

  private Instant holdUntil(NodeId node) {
    return control.snapshot().nodes().find(node).orElseThrow().status().holdUntil();
  }

  @Test
  void reschedulingWaitsUntilOtherUnresponsiveNodeIsMarkedDown() {
    createCluster();
    registerNative(NODE);
    String other = registerNative(OTHER);
    sendHeartbeats(OTHER, other, Duration.ofMillis(1500));
    time.pass(Duration.ofMillis(1800));
    assertTrue(isDown(NODE));
    assertFalse(isDown(OTHER));
    time.pass(Duration.between(time.now(), holdUntil(NODE)));
    assertTrue(isDown(OTHER));
  }

  @Test
  void singleNodeFailureDoesNotDelayRescheduling() {
    createCluster();
    registerNative(NODE);
    sendHeartbeats(OTHER, registerNative(OTHER), NATIVE_TIMEOUT.plusMillis(300));
    assertTrue(isDown(NODE));
    assertTrue(holdUntil(NODE).isBefore(time.now()));
  }

  private void setPeriod(Duration period) {
    if (control.snapshot().cluster().isEmpty()) {
      createCluster();
    }
    UpdateClusterRequest.Builder request = UpdateClusterRequest.newBuilder().setClusterId("c");
    request
        .getClusterVersionBuilder()
        .setIndex(control.snapshot().cluster().orElseThrow().meta().version());
    request.getSpecBuilder().getDispatcherBuilder().setHeartbeatPeriod(Durations.toWire(period));
    ClusterSecrets unused =
        (ClusterSecrets)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterSecrets.class},
                (proxy, method, arguments) -> fail("unexpected call of " + method));
    assertTrue(result(control.submit(ClusterControl.update(request.build(), unused))).hasCluster());
  }

  private Duration periodGiven(NodeId node, String session) {
    return Durations.toJava(result(heartbeat(node, session)).getPeriod());
  }

  private void sendHeartbeats(NodeId node, String session, Duration length) {
    for (long millis = 0; millis < length.toMillis(); millis += 300) {
      result(heartbeat(node, session));
      time.pass(Duration.ofMillis(250));
    }
  }

  private void assertDownAfter(NodeId node, Duration timeout) {
    time.pass(timeout.minusMillis(500));
    assertFalse(isDown(node), "Down before " + timeout);
    time.pass(Duration.ofSeconds(1));
    assertTrue(isDown(node), "not Down after " + timeout);
  }

  @Test
  void shortenedHeartbeatPeriodAppliesOnlyAfterNodesNextHeartbeat() {
    setPeriod(LONG_PERIOD);
    String session = registerNative(NODE);
    assertEquals(LONG_PERIOD, periodGiven(NODE, session));
    time.pass(Duration.ofSeconds(10));
    setPeriod(Defaults.HEARTBEAT_PERIOD);
    time.pass(Duration.ofSeconds(10));
    assertTrue(isReady(NODE));
    assertEquals(Duration.ofMillis(300), periodGiven(NODE, session));
    assertDownAfter(NODE, NATIVE_TIMEOUT);
  }

  @Test
  void longerHeartbeatPeriodDoesNotApplyToAlreadyFailedNode() {
    result(heartbeat(NODE, registerNative(NODE)));
    setPeriod(LONG_PERIOD);
    assertDownAfter(NODE, NATIVE_TIMEOUT);
  }

  @Test
  void newLeaderWaitsLongerForANodeThatStillUsesAnOldLongHeartbeatPeriod() {
    setPeriod(LONG_PERIOD);
    result(heartbeat(NODE, registerNative(NODE)));
    setPeriod(Duration.ofSeconds(2));
    setPeriod(Defaults.HEARTBEAT_PERIOD);
    succeed(SOON);
    assertDownAfter(NODE, LONG_PERIOD.plus(NodeFailureDetector.REGISTER_WITHIN));
  }

  @Test
  void heartbeatPeriodNoLongerInUseDoesNotExtendTimeToRegisterWithNewLeader() {
    setPeriod(LONG_PERIOD);
    setPeriod(Defaults.HEARTBEAT_PERIOD);
    sendHeartbeats(NODE, registerNative(NODE), LONG_PERIOD);
    succeed(SOON);
    assertDownAfter(NODE, NATIVE_TIMEOUT.plus(NodeFailureDetector.RECONNECT_WITHIN));
  }

  @Test
  void longHeartbeatPeriodExtendsNewLeadersRegistrationDeadline() {
    setPeriod(Duration.ofSeconds(4));
    registerNative(NODE);
    succeed(SOON);
    assertDownAfter(NODE, NodeFailureDetector.REGISTER_WITHIN.plusSeconds(4));
  }

  @Test
  void repeatedOutagesDoNotSlowFailureDetection() {
    for (int i = 0; i < 3; i++) {
      registerNative(NODE);
      assertDownAfter(NODE, NATIVE_TIMEOUT);
    }
  }

  private void sendLateHeartbeat(String session) {
    time.pass(Duration.ofMillis(2200));
    result(heartbeat(NODE, session));
    time.pass(HeartbeatTimeoutChecker.CHECK_INTERVAL);
  }

  @Test
  void oneLateHeartbeatDoesNotSlowFailureDetection() {
    sendLateHeartbeat(registerNative(NODE));
    assertDownAfter(NODE, NATIVE_TIMEOUT);
  }

  private void takeBreak(NodeId node) {
    String session = sessionId(register(node));
    TakeBreakRequest request = TakeBreakRequest.newBuilder().setSessionId(session).build();
    assertEquals(
        TakeBreakResponse.getDefaultInstance(), result(dispatcher.takeBreak(node, request)));
    assertTrue(isOnBreak(node));
  }

  private boolean isOnBreak(NodeId node) {
    return control.snapshot().nodes().find(node).orElseThrow().isOnBreak();
  }

  @Test
  void disconnectedNodeIsMarkedDownAfterOneMinute() {

    takeBreak(NODE);
    time.pass(NodeFailureDetector.RESTART_WITHIN.minusSeconds(1));
    assertTrue(isOnBreak(NODE));
    time.pass(Duration.ofSeconds(2));
    assertTrue(isDown(NODE));
  }

  @Test
  void newLeaderWaitsForANodeWhoseMinutePassedWithoutALeader() {
    takeBreak(NODE);
    dispatcher.leading(false);
    time.pass(Duration.ofMinutes(2));
    dispatcher.leading(true);
    time.pass(Duration.ofSeconds(10));
    assertTrue(isOnBreak(NODE));
    time.pass(Duration.ofSeconds(10));
    assertTrue(isDown(NODE));
  }

  @Test
  void disconnectedNodeIsReadyAfterRegisteringAgain() {

    takeBreak(NODE);
    time.pass(Duration.ofSeconds(30));
    String session = sessionId(register(NODE));
    assertTrue(isReady(NODE));
    for (int i = 0; i < 60; i++) {
      result(heartbeat(NODE, session));
      time.pass(Duration.ofSeconds(1));
    }
    assertTrue(isReady(NODE), "its break is over");
  }

  @Test
  void disconnectGracePeriodContinuesUnderNewLeader() {

    commit(List.of(hostname(NODE)));
    takeBreak(NODE);
    time.pass(Duration.ofSeconds(20));
    succeed(SOON);
    time.pass(Duration.ofSeconds(39));
    assertTrue(isOnBreak(NODE));
    time.pass(Duration.ofSeconds(2));
    assertTrue(isDown(NODE));
  }

  private Change hostname(NodeId id) {
    Node node = control.snapshot().nodes().find(id).orElseThrow();
    return new Change.PutNode(
        node.withDescription(NodeDescription.newBuilder().setHostname("host").build()));
  }

  private boolean isDown(NodeId id) {
    return control.snapshot().nodes().find(id).orElseThrow().isDown();
  }

  private String id() {
    return "id" + drawn.incrementAndGet();
  }

  static List<WeightedPeer> managers() {
    return List.of(
        WeightedPeer.newBuilder()
            .setPeer(docker.swarmkit.v1.Peer.newBuilder().setAddr("192.0.2.1:2377"))
            .build());
  }

  static final class RecordingReceiver<T> implements StreamReceiver<T> {
    final List<T> messages = new ArrayList<>();
    String closed = "";

    @Override
    public void next(T message) {
      assertEquals("", closed);
      messages.add(message);
    }

    @Override
    public void closed(String cause) {
      assertEquals("", closed);
      closed = cause;
    }
  }
}
