package dev.swarm.manager.operation.exec;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.task.ExecTargets;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.core.model.wire.ExecWait;
import dev.swarm.core.operation.deploy.NewestVersion;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.stream.DuplexCalls;
import dev.swarm.manager.rpc.stream.StreamPeer;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens exec sessions on the leader: selects the task, invites its agent, and pairs the two
 * streams. Sessions are not stored, so they end with the leadership. All state is changed on one
 * event loop, which is not the dispatcher's, so that exec traffic cannot delay other agent calls.
 */
public final class ExecBroker implements CommitListener {
  static final int SESSIONS_MAX = 128;
  static final int SESSIONS_PER_NODE_MAX = 32;

  /** Counted apart from commands, so that a connection pool cannot lock operators out. */
  static final int FORWARDS_MAX = 128;

  /** Below a user's 64 connections to a manager, so that the user's other commands still work. */
  static final int FORWARDS_PER_NODE_MAX = 48;

  static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration INVITATION_TIMEOUT = Duration.ofSeconds(10);

  private final EventLoop events;

  private final IdSource ids;
  private final Requests state;
  private final AgentRequests agents;
  private final Map<String, BrokeredSession> sessions = new ConcurrentHashMap<>();

  public ExecBroker(EventLoop events, IdSource ids, Requests state, AgentRequests agents) {

    this.events = events;
    this.ids = ids;
    this.state = state;
    this.agents = agents;
  }

  EventLoop events() {
    return events;
  }

  /** Accepts a stream from {@code manager}. The result must be called on the event loop. */
  StreamReceiver<ExecInput> client(
      NodeId manager, Permissions permissions, AuditLog audit, StreamPeer<ExecOutput> peer) {
    return new ClientStream(manager, permissions, audit, peer);
  }

  /**
   * Accepts a stream from the agent of {@code node}. The result must be called on the event loop.
   */
  StreamReceiver<ExecOutput> agent(NodeId node, StreamPeer<ExecInput> peer) {
    return new AgentStream(node, peer);
  }

  /** Accepts a stream from an agent in this JVM. The result is thread-safe. */
  public StreamReceiver<ExecOutput> attach(NodeId node, StreamReceiver<ExecInput> receiver) {
    return DuplexCalls.acceptLocal(events, receiver, peer -> agent(node, peer));
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!sessions.isEmpty() && deltas.stream().anyMatch(delta -> !delta.nodes().isEmpty())) {
      events.execute(this::endSessionsOnLostNodes);
    }
  }

  /** The stream of a failed node would stay open until its connection times out. */
  private void endSessionsOnLostNodes() {
    Snapshot snapshot = state.snapshot();
    for (BrokeredSession session : sessions.values()) {
      if (snapshot.nodes().find(session.task.node()).filter(Node::isReady).isEmpty()) {
        session.fail(Status.ABORTED, "the node is no longer Ready");
      }
    }
  }

  @Override
  public void leading(boolean leads) {
    if (!leads) {
      endAll("the leader changed");
    }
  }

  /** Ends all sessions, because the manager is stopping. */
  public void close() {
    endAll("the leader is shutting down");
  }

  private void endAll(String why) {
    if (!sessions.isEmpty()) {
      events.execute(() -> sessions.values().forEach(one -> one.fail(Status.ABORTED, why)));
    }
  }

  private void invite(BrokeredSession session, String caller) {
    ExecInvitation invitation =
        ExecInvitation.newBuilder()
            .setSessionId(session.id)
            .setTaskId(session.task.id().value())
            .setCaller(caller)
            .setLargeOutput(true)
            .build();
    agents
        .ask(session.task.node(), ExecProtocol.INVITE, invitation, INVITATION_TIMEOUT)
        .whenComplete((answer, failure) -> {
          if (failure != null) {
            events.execute(() -> declined(session, failure));
          }
        });
    // The timer holds only the ID, so that it does not keep an ended session in memory.
    String id = session.id;
    events.schedule(START_TIMEOUT, () -> failUnlessStarted(id));
  }

  private void failUnlessStarted(String id) {
    BrokeredSession session = sessions.get(id);
    if (session != null && !session.isStarted()) {
      session.fail(Status.UNAVAILABLE, "the node did not start the command in time");
    }
  }

  private static void declined(BrokeredSession session, Throwable failure) {
    if (session.isAttached()) {
      return; // the agent has accepted, and only its answer was lost
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String why = Reason.of(failure);
    AgentRequestException.Kind kind =
        cause instanceof AgentRequestException known
            ? known.kind()
            : AgentRequestException.Kind.FAILED;
    switch (kind) {
      case DOCKER_ENGINE, OLDER_VERSION ->
          session.fail(Status.FAILED_PRECONDITION, why + alternative(session.task));
      case NOT_CONNECTED, TIMEOUT -> session.fail(Status.UNAVAILABLE, why);
      case FAILED -> session.fail(Status.FAILED_PRECONDITION, why);
    }
  }

  private static String alternative(Task task) {
    return task.template().spec().hasContainer()
        ? "; log in to the node and run 'docker exec -it %s COMMAND'"
            .formatted(ExecTargets.name(task))
        : "";
  }

  private void checkLimits(Task task, boolean forward) throws RejectedException {
    int nodeMax = forward ? FORWARDS_PER_NODE_MAX : SESSIONS_PER_NODE_MAX;
    int swarmMax = forward ? FORWARDS_MAX : SESSIONS_MAX;
    List<BrokeredSession> open =
        sessions.values().stream().filter(one -> one.isForward() == forward).toList();
    long onNode = open.stream().filter(one -> one.task.node().equals(task.node())).count();
    if (open.size() >= swarmMax || onNode >= nodeMax) {
      throw new RejectedException(
          new Rejection(
              Rejection.Kind.UNAVAILABLE,
              "too many %s are open (the limits are %d per node and %d per swarm)"
                  .formatted(
                      forward ? "forwarded connections" : "exec sessions", nodeMax, swarmMax)));
    }
  }

  private final class ClientStream implements StreamReceiver<ExecInput> {
    private final NodeId manager;
    private final Permissions permissions;
    private final AuditLog audit;
    private final StreamPeer<ExecOutput> peer;
    private @Nullable BrokeredSession session;
    private boolean requested;
    private boolean closed;

    ClientStream(
        NodeId manager, Permissions permissions, AuditLog audit, StreamPeer<ExecOutput> peer) {
      this.permissions = permissions;
      this.audit = audit;
      this.manager = manager;
      this.peer = peer;
    }

    @Override
    public void next(ExecInput message) {
      if (session != null) {
        session.fromClient(message);
      } else if (requested || !message.hasStart()) {
        closed("the client violated the exec protocol");
      } else {
        requested = true;
        state
            .read()
            .whenComplete((snapshot, failure) ->
                events.execute(() -> open(message.getStart(), snapshot, failure)));
      }
    }

    private void open(ExecStart start, Snapshot snapshot, @Nullable Throwable failure) {
      if (closed) {
        return;
      }
      if (failure != null) {
        peer.close(Replies.status(failure));
        return;
      }
      // Only a manager may say on whose behalf it calls.
      String user = permissions.user().map(Principal::name).orElse(start.getUser());
      String caller =
          (user.isEmpty() ? "" : user.replace('"', '\'') + " via ")
              + "manager "
              + snapshot.nodeName(manager);
      String audited = permissions.user().isPresent() ? user : caller;
      try {
        Optional<String> problem = ExecProtocol.problem(start);
        if (problem.isPresent()) {
          throw new RejectedException(Rejection.invalid(problem.get()));
        }
        ExecTargets targets = new ExecTargets(snapshot);
        Task task =
            start.getNewestVersion()
                ? NewestVersion.select(snapshot, start)
                : targets.select(start.getTarget(), start.getNode());
        // This also covers the options: a user who passes could deploy the task with them.
        permissions.requireInside(task, snapshot);
        targets.requireSupport(task, start);
        checkLimits(task, start.hasForward());
        BrokeredSession opened =
            new BrokeredSession(
                ids.next(),
                task,
                snapshot.nodeName(task.node()),
                audited,
                audit,
                start,
                peer,
                ended -> sessions.remove(ended.id));
        session = opened;
        sessions.put(opened.id, opened);
        invite(opened, caller);
      } catch (RejectedException e) {
        String why = e.rejection().message();
        // RoleInterceptor audits denials, and a waiting client repeats its request.
        if (e.rejection().kind() != Rejection.Kind.PERMISSION_DENIED
            && ExecWait.awaitedDeploy(why).isEmpty()
            && ExecWait.warning(why).isEmpty()) {
          audit.record(audited, BrokeredSession.OPERATION, start.getTarget(), "rejected", why);
        }
        // A feature's refusal names the operation itself.
        String error =
            why.equals(ClusterFeature.TASK_ACCESS.refusal())
                ? why
                : "cannot " + ExecProtocol.operation(start) + ": " + why;
        peer.close(Replies.status(e.rejection()).withDescription(error));
      }
    }

    @Override
    public void closed(String cause) {
      closed = true;
      if (session != null) {
        session.fail(Status.ABORTED, "the client disconnected");
      } else {
        peer.close(Status.INVALID_ARGUMENT.withDescription(cause));
      }
    }
  }

  private final class AgentStream implements StreamReceiver<ExecOutput> {
    private final NodeId node;
    private final StreamPeer<ExecInput> peer;
    private @Nullable BrokeredSession session;
    private boolean closed;

    AgentStream(NodeId node, StreamPeer<ExecInput> peer) {
      this.node = node;
      this.peer = peer;
    }

    @Override
    public void next(ExecOutput message) {
      if (session != null) {
        session.fromAgent(message);
        return;
      }
      BrokeredSession invited = sessions.get(message.getAttach());
      if (!closed && invited != null && invited.attach(node, peer)) {
        session = invited;
      } else {
        closed("no exec session is waiting for this node");
      }
    }

    @Override
    public void closed(String cause) {
      closed = true;
      if (session != null) {
        session.fail(Status.ABORTED, "the node's connection to the leader ended");
      } else {
        peer.close(Status.NOT_FOUND.withDescription(cause));
      }
    }
  }
}
