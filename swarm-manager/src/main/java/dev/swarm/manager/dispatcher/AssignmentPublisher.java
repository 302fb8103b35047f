package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.dispatcher.secret.SecretProvider;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends committed changes to the agents in paced rounds: session messages, network state and task
 * assignments. Confined to the dispatcher's event loop, except for the methods that serve an
 * agent's request or say that they are thread-safe.
 */
final class AssignmentPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(AssignmentPublisher.class);

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final AgentSessions sessions;
  private final AgentNotifier notifier;
  private final Runnable replan;
  private final AgentChangeBuffer changes = new AgentChangeBuffer();
  private final UpdatePacer pacer;
  private final AssignmentQueue assignmentQueue;
  private final DriverSecrets driverSecrets;
  private final NodeUpdateSender nativeUpdates;
  private Snapshot seen = Snapshot.EMPTY;

  /**
   * @param replan adapts the heartbeat timing after a change of a node or of the cluster
   */
  AssignmentPublisher(
      DispatcherContext context, AgentNotifier notifier, SecretProvider secrets, Runnable replan) {
    control = context.control();
    events = context.events();
    clock = context.clock();
    sessions = context.sessions();
    this.notifier = notifier;
    this.replan = replan;
    pacer = new UpdatePacer(events, this::flush);
    assignmentQueue = new AssignmentQueue(events, this::sendAssignments);
    driverSecrets = new DriverSecrets(control, events, secrets, this::sendAssignments);
    nativeUpdates = new NodeUpdateSender(events, pacer::request);
  }

  /** Returns the state that was last sent to the agents. */
  Snapshot seen() {
    return seen;
  }

  /** Makes the next round start from {@code snapshot}, and end all sessions. Thread-safe. */
  void begin(Snapshot snapshot) {
    changes.begin(snapshot);
  }

  /** Requests a round if a commit concerns the agents. Thread-safe. */
  void committed(Snapshot snapshot, List<Delta> deltas) {
    if (changes.note(snapshot, deltas)) {
      events.execute(pacer::request);
    }
  }

  void endAll() {
    sessions.closeAll("node must disconnect");
    driverSecrets.clear();
    nativeUpdates.clear();
  }

  Cancellable assignments(
      NodeId node, AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver) {
    afterNextRound(() -> {
      AgentSession session = sessions.get(node, request.getSessionId());
      if (session == null) {
        receiver.closed(AgentSessions.INVALID);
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

  Dispatcher.Following follow(
      NodeId node, FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    CompletableFuture<NodeUpdateStream> feed = new CompletableFuture<>();
    afterNextRound(() -> {
      AgentSession session = sessions.get(node, request.getSessionId());
      if (session == null) {
        receiver.closed(AgentSessions.INVALID);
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
    return new Dispatcher.Following() {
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

  CompletionStage<AppliedResponse> applied(NodeId node, AppliedRequest request) {
    CompletableFuture<AppliedResponse> answer = new CompletableFuture<>();
    events.execute(() -> {
      if (sessions.get(node, request.getSessionId()) == null) {
        answer.completeExceptionally(
            new RejectedException(Rejection.invalid(AgentSessions.INVALID)));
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

  /** Runs {@code action} on the event loop after all commits so far have been sent to agents. */
  private void afterNextRound(Runnable action) {
    events.execute(() -> pacer.afterNextRound(action));
  }

  /** Sends all changes that were committed since the last round. */
  UpdatePacer.Round flush() {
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
      replan.run();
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
