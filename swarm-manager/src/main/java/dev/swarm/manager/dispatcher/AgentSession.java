package dev.swarm.manager.dispatcher;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.v1.AgentAnswer;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.SessionMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The state of one agent's session with the dispatcher. Confined to the dispatcher's event loop,
 * except for the volatile fields.
 */
final class AgentSession {
  private static final AtomicLongFieldUpdater<AgentSession> BEATS =
      AtomicLongFieldUpdater.newUpdater(AgentSession.class, "beats");

  final NodeId node;
  final String id;
  final String addr;

  /**
   * The manager that forwards the agent's calls, or {@link NodeId#NONE} if they arrive directly.
   */
  final NodeId relay;

  /**
   * Whether the node runs the Swarm daemon, not Docker Engine. The daemon resends slow heartbeats,
   * so its timeout is shorter.
   */
  final boolean isNative;

  final StreamReceiver<SessionMessage> messages;
  private volatile long beats;
  private volatile long heartbeatNanos;
  private volatile HeartbeatTiming plan;
  private long heartbeatsSeen;
  private long heartbeatAgeNanos;

  private volatile boolean open = true;
  private @Nullable SentAssignmentsTracker assigned;
  private @Nullable StreamReceiver<AssignmentsMessage> assignments;
  private @Nullable StreamReceiver<AssignmentsMessage> deferredAssignments;
  SessionMessage lastSent = SessionMessage.getDefaultInstance();

  /** The tasks that the node reported after a restore from backup. Thread-safe. */
  volatile Optional<Returned> reportedTasks = Optional.empty();

  /** Whether the agent asked for node updates while orchestration was paused, and got none. */
  boolean awaitsUpdates;

  /** Whether session messages list other workers as gossip peers. */
  boolean advertisesPeers;

  /** Whether the agent understands requests in its session stream. */
  boolean acceptsRequests;

  /** The agent's {@code SessionRequest.machine}; empty for Docker Engine and older daemons. */
  String machine = "";

  /**
   * Whether the agent talks through its own node's manager, whose Raft replies count as its
   * heartbeats. That manager ends the session when the leader changes.
   */
  volatile boolean viaLocalManager;

  /** Whether the agent has closed its stream of session messages. */
  boolean streamClosed;

  /** The unanswered requests by ID; null until the first request. */
  private @Nullable Map<Long, CompletableFuture<AgentAnswer>> requests;

  /** Whether a manager may have made the agent give up this session since the last heartbeat. */
  private volatile boolean mayBeReconnecting;

  AgentSession(
      NodeId node,
      String id,
      String addr,
      NodeId relay,
      boolean isNative,
      HeartbeatTiming plan,
      long nowNanos,
      StreamReceiver<SessionMessage> messages) {
    this.node = node;
    this.id = id;
    this.addr = addr;
    this.relay = relay;
    this.isNative = isNative;
    this.plan = plan;
    heartbeatNanos = nowNanos;
    this.messages = messages;
  }

  /**
   * Counts a heartbeat and stores {@code given}, the heartbeat period and timeouts that now apply
   * to the agent. Thread-safe.
   */
  void recordHeartbeat(HeartbeatTiming given, long nowNanos) {
    heartbeatNanos = nowNanos;
    // The count comes first: a check that sees a shorter period must also see this heartbeat.
    BEATS.incrementAndGet(this);
    plan = given;
    mayBeReconnecting = false;
  }

  /**
   * Returns the heartbeat period and timeouts as of the last heartbeat reply or the registration.
   */
  HeartbeatTiming plan() {
    return plan;
  }

  /** Returns the number of heartbeats received. Thread-safe. */
  long heartbeats() {
    return beats;
  }

  /** Returns how many heartbeats had arrived when this session was last checked for a timeout. */
  long heartbeatsSeen() {
    return heartbeatsSeen;
  }

  /** Returns the period at which the agent itself sends heartbeats. */
  Duration period() {
    return viaLocalManager
        ? Collections.max(List.of(plan.period(), HeartbeatTiming.SMALL_CLUSTER_PERIOD_MAX))
        : plan.period();
  }

  Duration timeout() {
    return isNative ? plan.timeout() : plan.dockerEngineTimeout();
  }

  static boolean isNative(NodeDescription node) {
    return node.getEngine().getPluginsList().stream()
        .anyMatch(plugin -> plugin.getType().equals(Node.RUNTIME_PLUGIN));
  }

  /** Returns the time since the last heartbeat or the registration, including pauses. */
  long sinceHeartbeat(long nowNanos) {
    return nowNanos - heartbeatNanos;
  }

  /**
   * Adds {@code countedNanos} to the heartbeat's age, and returns the result, which is at most the
   * time since the last heartbeat or since {@code aliveNanos} ago.
   */
  long advanceHeartbeatAge(long countedNanos, long nowNanos, long aliveNanos) {
    long now = beats;
    long atMost = Math.max(0, Math.min(sinceHeartbeat(nowNanos), aliveNanos));
    return setHeartbeatAge(
        now, Math.min(atMost, countedNanos + (now == heartbeatsSeen ? heartbeatAgeNanos : 0)));
  }

  long setHeartbeatAge(long nanos) {
    return setHeartbeatAge(beats, nanos);
  }

  private long setHeartbeatAge(long heartbeatsNow, long nanos) {
    heartbeatsSeen = heartbeatsNow;
    heartbeatAgeNanos = nanos;
    return nanos;
  }

  /** Returns the time since the last heartbeat, as of the last check. */
  Duration heartbeatAge() {
    return Duration.ofNanos(heartbeatAgeNanos);
  }

  boolean isOpen() {
    return open;
  }

  void allowReconnect() {
    mayBeReconnecting = true;
  }

  boolean mayBeReconnecting() {
    return mayBeReconnecting;
  }

  @Nullable SentAssignmentsTracker assigned() {
    return assigned;
  }

  @Nullable StreamReceiver<AssignmentsMessage> assignments() {
    return assignments;
  }

  /** Starts an assignments stream and closes the previous one, if any. */
  void startAssignments(SentAssignmentsTracker set, StreamReceiver<AssignmentsMessage> receiver) {
    if (assignments != null && assignments != receiver) {
      assignments.closed(
          "this task assignment stream was closed because the node opened a newer stream");
    }
    assigned = set;
    assignments = receiver;
  }

  /** Keeps an assignments stream that gets no message until orchestration resumes. */
  void deferAssignments(StreamReceiver<AssignmentsMessage> receiver) {
    deferredAssignments = receiver;
  }

  Optional<StreamReceiver<AssignmentsMessage>> takeDeferredAssignments() {
    Optional<StreamReceiver<AssignmentsMessage>> deferred =
        Optional.ofNullable(deferredAssignments);
    deferredAssignments = null;
    return deferred;
  }

  void stopAssignments(StreamReceiver<AssignmentsMessage> receiver) {
    if (deferredAssignments == receiver) {
      deferredAssignments = null;
    }
    if (assignments == receiver) {
      assignments = null;
      assigned = null;
    }
  }

  void addRequest(long requestId, CompletableFuture<AgentAnswer> answer) {
    if (requests == null) {
      requests = new HashMap<>();
    }
    requests.put(requestId, answer);
  }

  Optional<CompletableFuture<AgentAnswer>> removeRequest(long requestId) {
    return requests == null ? Optional.empty() : Optional.ofNullable(requests.remove(requestId));
  }

  void close(String why) {
    if (!open) {
      return;
    }
    open = false;
    deferredAssignments = null;
    messages.closed(why);
    if (requests != null) {
      List.copyOf(requests.values())
          .forEach(answer -> answer.completeExceptionally(AgentRequests.notConnected()));
      requests = null;
    }
    if (assignments != null) {
      assignments.closed(why);
      assignments = null;
      assigned = null;
    }
  }
}
