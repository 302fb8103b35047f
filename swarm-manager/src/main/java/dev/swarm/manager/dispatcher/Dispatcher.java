package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.cluster.HeartbeatPeriods;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.maintenance.MaintenanceRecord;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.orchestrator.NodeReturn;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.port.ReplicatedLog.Leadership;
import dev.swarm.core.port.StreamReceiver;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.wire.Reported;
import dev.swarm.manager.dispatcher.internal.SecretProvider;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import docker.swarmkit.v1.WeightedPeer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends task assignments to agents and receives their heartbeats and status reports. It has its own
 * event loop, so that agents and the control loop cannot delay each other.
 *
 * <p>The caller's node ID comes from its certificate; see {@link DispatcherService}.
 */
public final class Dispatcher implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /**
   * How long session messages advertise gossip peers to a Docker Engine node, which contacts them
   * immediately.
   */
  static final Duration ADVERTISE_PEERS_FOR = Duration.ofSeconds(5);

  /** The poll interval while waiting for nodes to report their tasks after a restore. */
  private static final Duration TASK_REPORT_POLL_INTERVAL = Duration.ofMillis(100);

  private static final int TASK_REPORT_POLLS_MAX = 50;

  /** With fewer sessions, heartbeats are too rare to be worth grouping. */
  private static final int ALIGNED_SESSIONS_MIN = 50;

  /**
   * The delay of the reply in {@link #acknowledgeKnownStatuses}. Well below Docker Engine's call
   * timeout of 5 s.
   */
  static final Duration KNOWN_STATUS_DELAY = Duration.ofMillis(1500);

  /** A heartbeat is late if it arrives this long after it was due. */
  private static final Duration LATE_HEARTBEAT = Duration.ofMillis(700);

  private static final int STATUSES_MAX = 10_000;
  private static final String NOT_LEADING = "this manager is not the leader";
  private static final String SESSION_INVALID = "session invalid";

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final IdSource ids;
  private final AgentSessions sessions = new AgentSessions();
  private final AgentChangeBuffer changes = new AgentChangeBuffer();
  private final UpdatePacer pacer;
  private final AssignmentQueue assignmentQueue;
  private final DriverSecrets driverSecrets;
  private final AgentNotifier notifier;
  private final DockerEngineRestarts engineRestarts;
  private final NodeUpdateSender nativeUpdates;
  private final NodeFailureDetector failureDetector;
  private final RegistrationRateLimiter registrations;
  private final CloneGuard clones;
  private final HeardBeats heartbeats;
  private final AgentRequests requests;
  private Snapshot seen = Snapshot.EMPTY; // on the event loop: the state last sent to agents
  private volatile boolean leading;
  private volatile HeartbeatTiming plan = HeartbeatTiming.of(1, Duration.ZERO);

  /**
   * Creates a dispatcher.
   *
   * @param managers the manager addresses to send to agents; never empty on the leader
   * @param receiveBacklog signals when all received heartbeats are processed
   */
  public Dispatcher(
      ControlLoop control,
      EventLoop events,
      Clock clock,
      IdSource ids,
      Supplier<List<WeightedPeer>> managers,
      ReceiveBacklog receiveBacklog) {
    this(control, events, clock, ids, managers, receiveBacklog, SecretProvider.NONE);
  }

  /** Creates a dispatcher that supports secret drivers. */
  public Dispatcher(
      ControlLoop control,
      EventLoop events,
      Clock clock,
      IdSource ids,
      Supplier<List<WeightedPeer>> managers,
      ReceiveBacklog receiveBacklog,
      SecretProvider secrets) {
    this.control = control;
    this.events = events;
    this.clock = clock;
    this.ids = ids;
    registrations = new RegistrationRateLimiter(clock::nanoTime);
    clones = new CloneGuard(clock::nanoTime);
    heartbeats = new HeardBeats(clock, clones);
    requests = new AgentRequests(events, sessions, control::snapshot);
    notifier = new AgentNotifier(control, sessions, managers);
    pacer = new UpdatePacer(events, this::flush);
    engineRestarts = new DockerEngineRestarts(events);
    assignmentQueue = new AssignmentQueue(events, this::sendAssignments);
    driverSecrets = new DriverSecrets(control, events, secrets, this::sendAssignments);
    nativeUpdates = new NodeUpdateSender(events, pacer::request);
    failureDetector =
        new NodeFailureDetector(control, events, clock, sessions, () -> plan, receiveBacklog);
  }

  /**
   * Returns the tracker of each node's last heartbeat, for display and metrics. The caller must
   * register the tracker as a commit listener.
   */
  public HeardBeats heard() {
    return heartbeats;
  }

  /** Returns the sender of requests to the connected agents. */
  public AgentRequests requests() {
    return requests;
  }

  // ---- Raft log events ----

  @Override
  public void leadership(Leadership now) {
    events.execute(() -> failureDetector.leadership(now));
  }

  @Override
  public void leading(boolean leads) {
    if (leads) {
      changes.begin(control.snapshot());
    }
    leading = leads;
    events.execute(() -> lead(leads));
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!leading) {
      return;
    }
    if (changes.note(snapshot, deltas)) {
      events.execute(pacer::request);
    }
  }

  /**
   * Closes all agent sessions after a Raft snapshot replaced the cluster state. Agents register
   * again and get their full state.
   */
  @Override
  public void restored(Snapshot snapshot) {
    changes.begin(snapshot);
    events.execute(this::flush);
  }

  private void lead(boolean leads) {
    if (leads) {
      flush();
      replan();
      failureDetector.start();
    } else {
      failureDetector.stop();
      endAll();
    }
  }

  private void endAll() {
    sessions.closeAll("node must disconnect");
    driverSecrets.clear();
    nativeUpdates.clear();
  }

  /** Ends every session; nothing more is sent. */
  public void close() {
    leading = false;
    requests.close();
    events.execute(() -> lead(false));
  }

  /** Sends the current manager addresses to every agent. Thread-safe. */
  public void managersChanged() {
    events.execute(() -> {
      if (leading) {
        notifier.sendSessions();
      }
    });
  }

  /**
   * Tells the failure detector that a simulated clock has skipped idle time, which would look like
   * a pause of this process. Call on the event loop.
   */
  public void timeSkipped() {
    failureDetector.ignoreElapsedTime();
  }

  private void replan() {
    Snapshot snapshot = control.snapshot();
    Duration asked =
        snapshot
            .cluster()
            .map(cluster -> HeartbeatPeriods.configured(cluster.object().getSpec()))
            .orElse(Duration.ZERO);
    plan = HeartbeatTiming.of(snapshot.nodes().size(), asked);
  }

  // ---- agent requests ----

  /** Registers a node and opens its session (the {@code Dispatcher.Session} RPC). Thread-safe. */
  public Cancellable session(
      NodeId node, String addr, SessionRequest request, StreamReceiver<SessionMessage> receiver) {
    return session(node, addr, NodeId.NONE, request, receiver);
  }

  /** Registers a node whose calls are forwarded by the manager {@code relay}. */
  public Cancellable session(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    events.execute(() -> register(node, addr, relay, request, receiver));
    return () ->
        events.execute(() -> {
          // A closed stream does not mean a failed node: only missed heartbeats do.
          AgentSession session = sessions.get(node);
          if (session != null && session.messages == receiver) {
            session.streamClosed = true;
            LOG.debug("node {} closed its session with this manager", node);
          }
        });
  }

  private void register(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    if (!leading) {
      receiver.closed(NOT_LEADING);
      return;
    }
    AgentSession now = sessions.get(node);
    // This comes before the rate limit, which a copy must not use up.
    Optional<AgentSession> live = Optional.ofNullable(now).filter(this::isLive);
    Optional<String> refusal =
        control
            .snapshot()
            .nodes()
            .find(node)
            .flatMap(known -> clones.refusal(known, addr, request, live));
    if (refusal.isPresent()) {
      receiver.closed(refusal.get());
      return;
    }
    boolean resumesSession = now != null && now.isResumedBy(request.getSessionId());
    NodeDescription description = request.getDescription();
    if (!registrations.permits(node, resumesSession, clock.nanoTime())) {
      if (now != null) {
        now.recordHeartbeat(
            now.plan(),
            clock.nanoTime()); // the node is alive, and this limit keeps it from sending heartbeats
      }
      receiver.closed("node " + node + " exceeded rate limit count of registrations");
      return;
    }
    failureDetector.registers(node);
    engineRestarts.registers(control.snapshot(), node, request);
    if (request.getSessionId().isEmpty() && MaintenanceRecord.watches(control.snapshot(), node)) {
      var _ = control.submit(MaintenanceRecord.agentStarted(node));
    }
    control
        .submit(NodeReturn.awaitingReports(node, NodeDecisions.register(node, description, addr)))
        .whenComplete((registered, failure) ->
            events.execute(() -> {
              if (failure != null) {
                receiver.closed(String.valueOf(failure.getMessage()));
              } else {
                open(node, addr, relay, request, receiver);
              }
              failureDetector.registered(node);
            }));
  }

  private boolean isLive(AgentSession session) {
    Duration due = session.period().plus(LATE_HEARTBEAT);
    return !session.streamClosed
        && session.heartbeats() > 0
        && heartbeats.silence(session.node).filter(age -> age.compareTo(due) <= 0).isPresent();
  }

  private void open(
      NodeId node,
      String addr,
      NodeId relay,
      SessionRequest request,
      StreamReceiver<SessionMessage> receiver) {
    if (!leading) {
      // Leadership was lost during the commit, and all sessions are already closed.
      receiver.closed(NOT_LEADING);
      return;
    }
    boolean isOurAgent = AgentSession.isNative(request.getDescription());
    AgentSession session =
        new AgentSession(
            node, ids.next(), addr, relay, isOurAgent, plan, clock.nanoTime(), receiver);
    session.viaLocalManager =
        isOurAgent
            && control.sinceReply(node).isPresent()
            && (relay.equals(node) || control.isLeader(node));
    sessions.open(session);
    session.advertisesPeers = !isOurAgent;
    session.previousId = request.getSessionId();
    session.machine = request.getMachine();
    session.acceptsRequests = request.getAcceptsRequests();
    notifier.nodeChanged(node);
    notifier.sendSession(session, true);
    if (session.advertisesPeers) {
      events.schedule(ADVERTISE_PEERS_FOR, () -> stopAdvertisingPeers(session));
    }
    LOG.debug("node {} registered from {}", node, addr);
  }

  private void stopAdvertisingPeers(AgentSession session) {
    session.advertisesPeers = false;
    if (session.isOpen() && leading) {
      notifier.sendSession(session, false);
    }
  }

  /** Records a heartbeat, bypassing the event loop and the control loop. Thread-safe. */
  public CompletionStage<HeartbeatResponse> heartbeat(NodeId node, HeartbeatRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null || !session.isOpen()) {
      return rejected(Rejection.Kind.INVALID, SESSION_INVALID);
    }
    HeartbeatTiming given = plan;
    session.recordHeartbeat(given, clock.nanoTime());
    heartbeats.recordHeartbeat(node, request);
    Duration period =
        sessions.all().size() < ALIGNED_SESSIONS_MIN || session.viaLocalManager
            ? session.period()
            : given.alignedPeriod(clock.nanoTime());
    return CompletableFuture.completedFuture(
        HeartbeatResponse.newBuilder().setPeriod(Durations.toWire(period)).build());
  }

  private static <R> CompletionStage<R> rejected(Rejection.Kind kind, String message) {
    return CompletableFuture.failedFuture(new RejectedException(new Rejection(kind, message)));
  }

  /** Opens the node's stream of task assignments. Thread-safe. */
  public Cancellable assignments(
      NodeId node, AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver) {
    afterNextRound(() -> {
      AgentSession session = sessions.get(node, request.getSessionId());
      if (session == null) {
        receiver.closed(SESSION_INVALID);
        return;
      }
      if (seen.holdsStill()) {
        session.deferAssignments(receiver); // without assignments, the node keeps its tasks
      } else {
        startAssignments(session, receiver);
      }
    });
    return () ->
        afterNextRound(() -> {
          AgentSession session = sessions.get(node);
          if (session != null) {
            session.stopAssignments(receiver);
          }
        });
  }

  private void startAssignments(AgentSession session, StreamReceiver<AssignmentsMessage> receiver) {
    SentAssignmentsTracker set = newTracker(session.node);
    session.startAssignments(set, receiver);
    notifier.sendOrDrop(session, () -> receiver.next(set.complete(seen)));
  }

  private SentAssignmentsTracker newTracker(NodeId node) {
    return new SentAssignmentsTracker(node, (task, why) -> refuse(node, task, why), driverSecrets);
  }

  /** A handle for resuming or cancelling a node's stream of assignments and network state. */
  public interface Following extends Cancellable {
    /** Resumes sending because the stream is writable again. */
    void resume();
  }

  /**
   * Opens one ordered stream of task assignments and overlay network state for a node. Docker
   * Engine nodes do not use it. Thread-safe.
   */
  public Following follow(NodeId node, FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    CompletableFuture<NodeUpdateStream> feed = new CompletableFuture<>();
    afterNextRound(() -> {
      AgentSession session = sessions.get(node, request.getSessionId());
      if (session == null) {
        receiver.closed(SESSION_INVALID);
        return;
      }
      if (seen.holdsStill()) {
        session.awaitsUpdates = true;
        return;
      }
      SentAssignmentsTracker set = newTracker(node);
      notifier.sendOrDrop(
          session,
          () -> feed.complete(nativeUpdates.follow(session, request, set, seen, receiver)));
    });
    return new Following() {
      @Override
      public void resume() {
        var _ = feed.thenAccept(opened -> events.execute(() -> nativeUpdates.resume(opened)));
      }

      @Override
      public void cancel() {
        var _ = feed.thenAccept(opened -> events.execute(() -> stop(node, opened)));
      }
    };
  }

  private void stop(NodeId node, NodeUpdateStream feed) {
    feed.stop();
    AgentSession session = sessions.get(node);
    if (session != null) {
      session.stopAssignments(feed);
    }
  }

  /**
   * Records the Raft index of the last overlay network update that a node has applied to its
   * kernel. Thread-safe.
   */
  public CompletionStage<AppliedResponse> applied(NodeId node, AppliedRequest request) {
    CompletableFuture<AppliedResponse> answer = new CompletableFuture<>();
    events.execute(() -> {
      if (sessions.get(node, request.getSessionId()) == null) {
        answer.completeExceptionally(new RejectedException(Rejection.invalid(SESSION_INVALID)));
      } else if (!nativeUpdates.applied(node, request.getIndex())) {
        answer.completeExceptionally(
            new RejectedException(
                Rejection.invalid(
                    "this node acknowledged a network update that the manager did not send:"
                        + " update index "
                        + Long.toUnsignedString(request.getIndex()))));
      } else {
        answer.complete(AppliedResponse.getDefaultInstance());
      }
    });
    return answer;
  }

  /** Stores the tasks that a node reports after a restore from backup. Thread-safe. */
  public CompletionStage<TellTasksResponse> tellTasks(NodeId node, TellTasksRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return rejected(Rejection.Kind.INVALID, SESSION_INVALID);
    }
    session.reportedTasks = Optional.of(TaskReportConverter.read(node, request));
    return CompletableFuture.completedFuture(TellTasksResponse.getDefaultInstance());
  }

  /**
   * Returns the tasks that connected nodes reported after a restore from backup. Waits only for
   * nodes that run the Swarm daemon; Docker Engine never reports. Thread-safe.
   */
  public CompletionStage<List<Returned>> returned() {
    CompletableFuture<List<Returned>> all = new CompletableFuture<>();
    events.execute(() -> collect(all, TASK_REPORT_POLLS_MAX));
    return all;
  }

  private void collect(CompletableFuture<List<Returned>> all, int pollsLeft) {
    List<Returned> reported = new ArrayList<>();
    for (AgentSession session : sessions.all()) {
      Optional<Returned> one = session.reportedTasks;
      if (one.isPresent()) {
        reported.add(one.get());
      } else if (mayStillReport(session) && seen.holdsStill()) {
        if (pollsLeft > 0) {
          events.schedule(TASK_REPORT_POLL_INTERVAL, () -> collect(all, pollsLeft - 1));
        } else {
          String why =
              "node "
                  + session.node
                  + " has not reported its tasks to the manager: check the daemon log on that node";
          all.completeExceptionally(
              new RejectedException(new Rejection(Rejection.Kind.UNAVAILABLE, why)));
        }
        return;
      }
    }
    reported.sort(Comparator.comparing(Returned::node));
    all.complete(reported);
  }

  /** No node is marked Down during a restore, so a failed node's session stays open. */
  private boolean mayStillReport(AgentSession session) {
    Duration limit = session.timeout().plus(NodeFailureDetector.REGISTER_WITHIN);
    return session.isNative
        && session.isOpen()
        && Duration.ofNanos(session.sinceHeartbeat(clock.nanoTime())).compareTo(limit) <= 0;
  }

  /**
   * Marks a node Disconnected because its daemon is stopping gracefully. Completes after the
   * commit, so that the state survives a leader change. Thread-safe.
   */
  public CompletionStage<TakeBreakResponse> takeBreak(NodeId node, TakeBreakRequest request) {
    if (request.hasEnded()) {
      return control
          .submit(NodeDecisions.tasksEnded(node, request.getEnded()))
          .thenApply(_ -> TakeBreakResponse.getDefaultInstance());
    }
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return rejected(Rejection.Kind.INVALID, SESSION_INVALID);
    }
    return control
        .submit(NodeDecisions.takeBreak(node))
        .thenApplyAsync(
            away -> {
              sessions.drop(session, "the node's daemon is stopping gracefully");
              away.ifPresent(failureDetector::nodeDisconnected);
              return TakeBreakResponse.getDefaultInstance();
            },
            events::execute);
  }

  /**
   * Returns the time since each node's last heartbeat, so that a follower of an older release can
   * continue the timeouts if it is elected. Omits Docker Engine nodes; empty on a follower.
   * Thread-safe.
   */
  public CompletionStage<Map<NodeId, Duration>> silences() {
    return CompletableFuture.supplyAsync(
        () ->
            sessions.all().stream()
                .filter(session -> session.isNative && !session.mayBeReconnecting())
                .collect(Collectors.toMap(session -> session.node, AgentSession::heartbeatAge)),
        events::execute);
  }

  private void refuse(NodeId node, TaskId task, String why) {
    LOG.error(
        "not sending invalid task {} to node {}, because the task could break the node's Docker"
            + " Engine: {}",
        task,
        node,
        why);
    control.report(
        node,
        Map.of(
            task,
            TaskStatus.of(TaskState.REJECTED, clock.now(), "not sent to the node")
                .withErr("the manager cannot send this invalid task to its node: " + why)));
  }

  /**
   * Records the task statuses that an agent reports. Completes after the commit; a report that adds
   * nothing to the committed state needs no commit. Thread-safe.
   */
  public CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(
      NodeId node, UpdateTaskStatusRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return rejected(Rejection.Kind.INVALID, SESSION_INVALID);
    }
    if (request.getUpdatesCount() > STATUSES_MAX) {
      return rejected(
          Rejection.Kind.INVALID, "the node sent too many task statuses in one request");
    }
    Snapshot snapshot = control.snapshot();
    Instant now = clock.now().truncatedTo(ChronoUnit.MILLIS);
    Map<TaskId, TaskStatus> statuses = new LinkedHashMap<>();
    boolean news = false;
    for (var update : request.getUpdatesList()) {
      TaskId id = new TaskId(update.getTaskId());
      Task task = snapshot.tasks().get(id);
      if (task == null || !update.hasStatus()) {
        continue; // the agent may not know yet that the task is gone
      }
      if (task.node().isNone() && snapshot.holdsStill()) {
        continue; // the task was assigned after the backup
      }
      if (!task.node().equals(node)) {
        return rejected(
            Rejection.Kind.PERMISSION_DENIED, "task " + id + " is not assigned to this node");
      }
      TaskStatus status = engineRestarts.corrected(task, Reported.status(update.getStatus(), now));
      statuses.merge(id, status, TaskStatus::after);
      news |= NodeDecisions.changesStatus(task, status);
    }
    if (request.hasVolumes() && InventoryControl.mayChange(snapshot, node, request.getVolumes())) {
      return control
          .submit(InventoryControl.record(node, request.getVolumes()))
          .thenCombine(
              control.report(node, statuses),
              (recorded, _) ->
                  UpdateTaskStatusResponse.newBuilder().setVolumesRecorded(recorded).build());
    }
    if (!news && leading) {
      return acknowledgeKnownStatuses();
    }
    return control
        .report(node, statuses)
        .thenApply(done -> UpdateTaskStatusResponse.getDefaultInstance());
  }

  /**
   * Answers a report of task statuses that are already committed. Docker Engine resends them in
   * every new session, one call at a time. While many nodes register with a new leader, the answer
   * is delayed so that these calls do not crowd out the registrations.
   */
  private CompletionStage<UpdateTaskStatusResponse> acknowledgeKnownStatuses() {
    UpdateTaskStatusResponse response = UpdateTaskStatusResponse.getDefaultInstance();
    if (!failureDetector.isMassReturnUnderWay()) {
      return CompletableFuture.completedFuture(response);
    }
    CompletableFuture<UpdateTaskStatusResponse> answer = new CompletableFuture<>();
    events.schedule(KNOWN_STATUS_DELAY, () -> answer.complete(response));
    return answer;
  }

  // ---- updates to agents ----

  /** Runs {@code action} on the event loop after all commits so far have been sent to agents. */
  private void afterNextRound(Runnable action) {
    events.execute(() -> pacer.afterNextRound(action));
  }

  private UpdatePacer.Round flush() {
    AgentChangeBuffer.Changes changed = changes.take();
    boolean held = seen.holdsStill();
    seen = changed.snapshot();
    if (changed.resync()) {
      endAll();
      notifier.allNodesChanged();
    } else if (held && !seen.holdsStill()) {
      resumeSessions();
    }
    // Send the node before its tasks: Docker Engine needs the node's attachment to a task's
    // network.
    sendSessionMessages(changed.nodes(), changed.cluster());
    int networkUpdates = sendNativeUpdates(changed);
    Map<NodeId, List<TaskId>> tasks = changed.tasks();
    driverSecrets.forgetEnded(seen, tasks.values());
    tasks.keySet().removeIf(node -> !sessions.contains(node));
    return new UpdatePacer.Round(assignmentQueue.add(tasks), networkUpdates);
  }

  /**
   * Starts to serve the agents after orchestration was paused. Docker Engine nodes keep their
   * sessions: a node that registered a moment ago still lists gossip peers as managers, and could
   * try those for longer than it has to register again.
   */
  private void resumeSessions() {
    nativeUpdates.clear();
    notifier.allNodesChanged();
    for (AgentSession session : List.copyOf(sessions.all())) {
      if (session.isNative || session.awaitsUpdates) {
        sessions.drop(session, "node must disconnect");
      } else {
        notifier.sendSession(session, false);
        session
            .takeDeferredAssignments()
            .ifPresent(receiver -> startAssignments(session, receiver));
      }
    }
  }

  private void sendAssignments(NodeId node, List<TaskId> tasks) {
    AgentSession session = sessions.get(node);
    if (session != null) {
      notifier.sendAssignments(session, seen, tasks);
    }
  }

  private void sendSessionMessages(Set<NodeId> changedNodes, boolean clusterChanged) {
    if (!changedNodes.isEmpty() || clusterChanged) {
      replan();
    }
    changedNodes.forEach(notifier::nodeChanged);
    if (clusterChanged) {
      notifier.clusterChanged();
    }
    for (NodeId id : changedNodes) {
      AgentSession session = sessions.get(id);
      if (session != null) {
        notifier.sendSession(session, false);
      }
    }
  }

  /**
   * Sends network updates. An internal error closes all sessions, as it is then unknown what each
   * node received.
   *
   * @return the number of nodes that were sent an update
   */
  private int sendNativeUpdates(AgentChangeBuffer.Changes changed) {
    try {
      return nativeUpdates.committed(changed.snapshot(), changed.deltas());
    } catch (RuntimeException | Error failure) {
      endAll();
      control
          .faults()
          .contain(
              "cannot send network updates to the nodes; all nodes must register again", failure);
      return 0;
    }
  }
}
