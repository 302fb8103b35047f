package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.node.Returned;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.StreamReceiver;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.SessionMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Session of one agent. Touched by the dispatcher's event loop only, except for its last heartbeat.
 */
final class AgentSession {
  private static final AtomicLongFieldUpdater<AgentSession> BEATS =
      AtomicLongFieldUpdater.newUpdater(AgentSession.class, "beats");

  final NodeId node;
  final String id;
  final String addr;

  /** The manager that passes its calls on; none if they come directly. */
  final NodeId relay;

  /** Whether the agent is of this project: it hedges its beats, so its silence means more. */
  final boolean isOurAgent;

  final StreamReceiver<SessionMessage> messages;
  private volatile long beats;
  private volatile HeartbeatPlan plan;
  private long beatsSeen;
  private Duration silence = Duration.ZERO;
  private Duration overdueAfter = Duration.ZERO;
  private volatile boolean open = true;
  private @Nullable SentAssignments assigned;
  private @Nullable StreamReceiver<AssignmentsMessage> assignments;
  SessionMessage lastSent = SessionMessage.getDefaultInstance();

  /** What the node said that it has, if it was asked. From any thread. */
  volatile Optional<Returned> told = Optional.empty();

  /** Whether other workers are named to the agent, so that it finds them. */
  boolean advertisesPeers;

  /** Whether the host of a silent stock engine answered since its last beat. */
  private volatile boolean hostAnswers;

  /** Whether its relay was missed since its last beat. */
  private volatile boolean stranded;

  private boolean suspect;

  AgentSession(
      NodeId node,
      String id,
      String addr,
      NodeId relay,
      boolean isOurAgent,
      HeartbeatPlan plan,
      StreamReceiver<SessionMessage> messages) {
    this.node = node;
    this.id = id;
    this.addr = addr;
    this.relay = relay;
    this.isOurAgent = isOurAgent;
    this.plan = plan;
    this.messages = messages;
  }

  /** Records a heartbeat that is answered with the period of {@code given}. From any thread. */
  void beat(HeartbeatPlan given) {
    // The count comes first: a check that sees a shorter period must also see this heartbeat.
    BEATS.incrementAndGet(this);
    plan = given;
    hostAnswers = false;
    stranded = false;
  }

  /** The plan whose period the agent was last given; before that, the one at registration. */
  HeartbeatPlan plan() {
    return plan;
  }

  /** How many beats were heard. From any thread. */
  long beats() {
    return beats;
  }

  /** How many heartbeats had arrived at the last check. */
  long beatsSeen() {
    return beatsSeen;
  }

  /** Whether a heartbeat was late at the last check. */
  boolean isOverdue() {
    return silence.compareTo(overdueAfter) > 0;
  }

  /** Another look, for which {@code counted} is counted; how long it has been silent now. */
  Duration stillSilent(Duration counted) {
    return silent(beats == beatsSeen ? silence.plus(counted) : Duration.ZERO);
  }

  /** It counts as silent for so long, whatever was heard. */
  Duration silent(Duration now) {
    overdueAfter = plan.period().plus(AdaptiveTimeouts.LATE_HEARTBEAT);
    beatsSeen = beats;
    silence = now;
    return now;
  }

  /** How long it was silent at the last look. */
  Duration silence() {
    return silence;
  }

  boolean isOpen() {
    return open;
  }

  /** Becomes suspect; says whether it was not before. */
  boolean suspected(boolean now) {
    boolean fresh = now && !suspect;
    suspect = now;
    return fresh;
  }

  void strand() {
    stranded = true;
  }

  boolean isStranded() {
    return stranded;
  }

  void hostAnswered() {
    hostAnswers = true;
  }

  boolean hostAnswers() {
    return hostAnswers;
  }

  @Nullable SentAssignments assigned() {
    return assigned;
  }

  @Nullable StreamReceiver<AssignmentsMessage> assignments() {
    return assignments;
  }

  /** Starts an assignments stream in place of whatever one there was. */
  void startAssignments(SentAssignments set, StreamReceiver<AssignmentsMessage> receiver) {
    if (assignments != null && assignments != receiver) {
      assignments.closed(
          "this task assignment stream was closed because the node opened a newer stream");
    }
    assigned = set;
    assignments = receiver;
  }

  void stopAssignments(StreamReceiver<AssignmentsMessage> receiver) {
    if (assignments == receiver) {
      assignments = null;
      assigned = null;
    }
  }

  void close(String why) {
    if (!open) {
      return;
    }
    open = false;
    messages.closed(why);
    if (assignments != null) {
      assignments.closed(why);
      assignments = null;
      assigned = null;
    }
  }
}
