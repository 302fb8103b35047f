package dev.swarm.manager.dispatcher;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.ControlLoop;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.WeightedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends session messages and task assignments to agents. Confined to the dispatcher's event loop.
 */
final class AgentNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(AgentNotifier.class);
  private static final String INTERNAL_ERROR = "internal error in the manager; see its daemon log";

  private final ControlLoop control;
  private final AgentSessions sessions;
  private final Supplier<List<WeightedPeer>> managers;
  private final GossipPeerSelector gossipPeers = new GossipPeerSelector();

  AgentNotifier(
      ControlLoop control, AgentSessions sessions, Supplier<List<WeightedPeer>> managers) {
    this.control = control;
    this.sessions = sessions;
    this.managers = managers;
  }

  /** Updates the gossip peers after a node was changed or removed. */
  void nodeChanged(NodeId node) {
    gossipPeers.update(control.snapshot(), node);
  }

  /** Updates the gossip peers after the cluster state was replaced. */
  void allNodesChanged() {
    gossipPeers.reset(control.snapshot());
  }

  /**
   * Sends session messages after a change to the cluster object. Most such changes, for example the
   * removal of a node, do not affect the messages, which are then not built.
   */
  void clusterChanged() {
    SessionMessage common = SessionMessageBuilder.common(control.snapshot());
    for (AgentSession session : new ArrayList<>(sessions.all())) {
      if (!SessionMessageBuilder.hasCommonFields(session.lastSent, common)) {
        sendSession(session, false);
      }
    }
  }

  /** Sends each agent its session message, if that message has changed. */
  void sendSessions() {
    new ArrayList<>(sessions.all()).forEach(session -> sendSession(session, false));
  }

  /**
   * Sends the manager addresses, keys and node object, if they changed or {@code always} is set.
   */
  void sendSession(AgentSession session, boolean always) {
    sendOrDrop(session, () -> buildSession(session, always));
  }

  /**
   * Runs {@code what}, which sends to the session's agent. If it throws, closes the session so that
   * the agent registers again.
   */
  void sendOrDrop(AgentSession session, Runnable what) {
    try {
      what.run();
    } catch (RuntimeException | Error failure) {
      sessions.drop(session, INTERNAL_ERROR);
      control
          .faults()
          .contain(
              "node "
                  + session.node
                  + " must register again because this manager failed to send updates to that node",
              failure);
    }
  }

  private void buildSession(AgentSession session, boolean always) {
    Snapshot snapshot = control.snapshot();
    Node node = snapshot.nodes().get(session.node);
    if (node == null) {
      sessions.drop(session, AgentLink.UNKNOWN_NODE);
      return;
    }
    if (!node.isReady()) {
      // Marked Down or Unknown while registering: only a new registration makes the node Ready.
      sessions.drop(session, "node must disconnect");
      return;
    }
    List<WeightedPeer> peers = new ArrayList<>(managers.get());
    if (session.advertisesPeers) {
      peers.addAll(gossipPeers.select(node, peers));
    }
    SessionMessage built = SessionMessageBuilder.of(snapshot, node, session.id, peers);
    if (!always && SessionMessageBuilder.sameForAgent(session.lastSent, built)) {
      return;
    }
    var problem = AgentMessageValidator.problem(built);
    if (problem.isPresent()) {
      LOG.error(
          "not sending an invalid session message to node {}, because the message could break the"
              + " node's Docker Engine: {}",
          session.node,
          problem.get());
      sessions.drop(session, "this manager cannot build a valid session message: " + problem.get());
      return;
    }
    session.lastSent = built;
    session.messages.next(built);
  }

  /** Sends an incremental assignments message for the changed tasks. */
  void sendAssignments(AgentSession session, Snapshot snapshot, List<TaskId> tasks) {
    sendOrDrop(session, () -> buildAssignments(session, snapshot, tasks));
  }

  private static void buildAssignments(
      AgentSession session, Snapshot snapshot, List<TaskId> tasks) {
    SentAssignmentsTracker set = session.assigned();
    StreamReceiver<AssignmentsMessage> receiver = session.assignments();
    if (set != null && receiver != null) {
      set.incremental(snapshot, tasks).ifPresent(receiver::next);
    }
  }
}
