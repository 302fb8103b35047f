package dev.swarm.manager.operation.exec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.stream.StreamPeer;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ExecStarted;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.WeightedPeer;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A leader with an exec broker and scripted agents, in virtual time and without a network. */
final class ExecFixture {
  private static final CompletionStage<Void> CAUGHT_UP = CompletableFuture.completedFuture(null);
  private static final Duration STEP = Duration.ofMillis(100);

  private final VirtualTime time = new VirtualTime();
  private final List<Agent> agents = new ArrayList<>();
  private final ControlLoop control;
  private final Dispatcher dispatcher;
  final ExecBroker broker;
  private int drawn;

  ExecFixture() {
    MemoryLog log = new MemoryLog(new ReplicatedLog.Peer("m", "m:2377"), time::execute);
    control = new ControlLoop(log, time, time, this::nextId, Controllers.ALL);
    WeightedPeer.Builder manager = WeightedPeer.newBuilder();
    manager.getPeerBuilder().setNodeId("m").setAddr("m:2377");
    dispatcher =
        new Dispatcher(
            control, time, time, this::nextId, () -> List.of(manager.build()), () -> CAUGHT_UP);

    broker = new ExecBroker(time, this::nextId, control, dispatcher.requests());
    control.listen(dispatcher);
    control.listen(broker);
    log.start(control.stateMachine());
    settle();
  }

  private String nextId() {
    return "id%06dsuffix".formatted(++drawn);
  }

  /** Records what the leader sends to a client or an agent, and delivers that side's messages. */
  final class Peer<R, S> implements StreamPeer<R> {
    final List<R> received = new ArrayList<>();
    @Nullable Status status;
    private final StreamReceiver<S> leader;

    private Peer(Function<StreamPeer<R>, StreamReceiver<S>> open) {
      leader = open.apply(this);
    }

    void deliver(S message) {
      leader.next(message);
      time.pass(Duration.ofMillis(1));
    }

    void disconnect() {
      leader.closed("disconnected");
    }

    @Override
    public void send(R message) {
      received.add(message);
    }

    @Override
    public void close(Status end) {
      status = status == null ? end : status;
    }
  }

  /** An agent that accepts every invitation, but attaches only when the test says so. */
  final class Agent implements StreamReceiver<SessionMessage> {
    final NodeId id;
    final List<ExecInvitation> invitations = new ArrayList<>();
    boolean answers = true;
    private String sessionId = "";

    private Agent(NodeId id) {
      this.id = id;
    }

    @Override
    public void next(SessionMessage message) {
      sessionId = message.getSessionId();
      if (message.hasRequest()) {
        try {
          invitations.add(ExecInvitation.parseFrom(message.getRequest().getPayload()));
        } catch (InvalidProtocolBufferException e) {
          throw new AssertionError(e);
        }
        AgentAnswer.Builder answer =
            AgentAnswer.newBuilder()
                .setSessionId(sessionId)
                .setRequestId(message.getRequest().getId());
        if (answers) {
          dispatcher.requests().answer(id, answer.setPayload(ByteString.EMPTY).build());
        }
      }
    }

    @Override
    public void closed(String cause) {}

    Peer<ExecInput, ExecOutput> attach(String session) {
      Peer<ExecInput, ExecOutput> stream = new Peer<>(peer -> broker.agent(id, peer));
      stream.deliver(ExecOutput.newBuilder().setAttach(session).build());
      return stream;
    }

    /** Attaches to the latest session, and reports that its command has started. */
    Peer<ExecInput, ExecOutput> start() {
      Peer<ExecInput, ExecOutput> stream = attach(invitations.getLast().getSessionId());
      stream.deliver(ExecOutput.newBuilder().setStarted(ExecStarted.getDefaultInstance()).build());
      return stream;
    }
  }

  Agent addDaemon(String name) {
    SessionRequest.Builder request = SessionRequest.newBuilder().setAcceptsRequests(true);
    request
        .getDescriptionBuilder()
        .setFeatureLevel(FeatureLevel.MINIMUM)
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName("container");
    return add(name, request);
  }

  Agent addDockerEngine(String name) {
    return add(name, SessionRequest.newBuilder());
  }

  private Agent add(String name, SessionRequest.Builder request) {
    Agent agent = new Agent(new NodeId("node-" + name));
    commit(
        new Change.PutNode(
            new Node(
                agent.id,
                Meta.NONE,
                NodeSpec.getDefaultInstance(),
                NodeDescription.getDefaultInstance(),
                Node.Status.NEW,
                Certificate.getDefaultInstance(),
                NodeRole.WORKER)));
    request.getDescriptionBuilder().setHostname(name);
    dispatcher.session(agent.id, "10.0.0.1", request.build(), agent);
    agents.add(agent);
    settle();
    return agent;
  }

  /** Creates a service and returns its running tasks, ordered by slot. */
  List<Task> service(String name, int replicas) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
    ServiceId id = new ServiceId(nextId());
    commit(
        new Change.PutService(
            Service.create(id, spec.build(), Endpoint.getDefaultInstance(), state().index() + 1)));
    pass(Duration.ofSeconds(1));
    List<Task> tasks =
        state().tasks().stream()
            .filter(task -> task.serviceId().equals(id))
            .sorted(Comparator.comparing(Task::slot))
            .toList();
    tasks.forEach(task -> report(task, TaskState.RUNNING));
    return tasks;
  }

  void report(Task task, TaskState state) {
    commit(Change.AdvanceTask.report(task.id(), TaskStatus.of(state, Instant.EPOCH, "")));
  }

  Peer<ExecOutput, ExecInput> run(String target) {
    return run(ExecStart.newBuilder().setTarget(target).addCommand("sh"));
  }

  Peer<ExecOutput, ExecInput> run(ExecStart.Builder start) {
    Peer<ExecOutput, ExecInput> client =
        new Peer<>(peer -> broker.client(new NodeId("m"), Permissions.ALL, AuditLog.SHARED, peer));
    client.deliver(ExecInput.newBuilder().setStart(start).build());
    settle();
    return client;
  }

  Snapshot state() {
    return control.snapshot();
  }

  void commit(Change change) {
    control.submit((snapshot, context) -> Verdict.accept(List.of(change), _ -> true));
    settle();
  }

  void settle() {
    pass(STEP);
  }

  /** Advances the time while all agents send heartbeats. */
  void pass(Duration duration) {
    for (long i = duration.dividedBy(STEP); i > 0; i--) {
      for (Agent agent : agents) {
        dispatcher.heartbeat(
            agent.id, HeartbeatRequest.newBuilder().setSessionId(agent.sessionId).build());
      }
      time.pass(STEP);
    }
  }
}
