package dev.swarm.cli.sim;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.AgentLink.LogPublication;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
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
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A simulated connection between an agent and a manager's dispatcher. Messages arrive in order
 * after a delay, wait during a partition, and are dropped once the connection breaks.
 *
 * <p>A follower forwards calls to the leader. With {@link Feature#NO_FORWARDING}, it rejects them,
 * like a follower that cannot reach the leader.
 */
final class SimAgentLink implements AgentLink {
  private static final String REFUSED = "UNAVAILABLE: this manager does not lead the cluster now";
  private static final String LEADER_GONE = "UNAVAILABLE: the leader is gone";

  /** How long a call waits while there is no leader. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The number of messages in flight at which the transport applies backpressure. */
  private static final int IN_FLIGHT_MAX = 3;

  private final Simulation simulation;
  private final SimWorkerHost host;
  private final SimNetwork.WorkerManagerPair workerManagerPair;
  private final NodeId node;
  private final Pipe toManager = new Pipe();
  private final Pipe toAgent = new Pipe();
  private final List<Stream<?>> streams = new ArrayList<>();
  private final Set<CompletableFuture<?>> calls = new LinkedHashSet<>();
  private final Runnable onDeath = this::managerDied;
  private Optional<SimManager.Process> peer = Optional.empty();
  private Optional<HeartbeatResponse> lastReply = Optional.empty();
  private boolean broken;
  private boolean closed;

  SimAgentLink(Simulation simulation, SimWorkerHost host, int manager) {
    this.simulation = simulation;
    this.host = host;
    workerManagerPair = new SimNetwork.WorkerManagerPair(host.index(), manager);
    node = host.nodeId();
  }

  private final class Pipe {
    private final ArrayDeque<Runnable> messages = new ArrayDeque<>();
    private boolean pumping;

    void send(Runnable message) {
      if (!broken) {
        messages.add(message);
        pump();
      }
    }

    private void pump() {
      if (!pumping && !messages.isEmpty()) {
        pumping = true;
        simulation.time().after(simulation.network().latency(), this::arrive);
      }
    }

    private void arrive() {
      pumping = false;
      if (broken) {
        return;
      }
      if (simulation.network().isCut(workerManagerPair)) {
        pumping = true;
        simulation
            .network()
            .whenHealed(
                workerManagerPair,
                () -> {
                  pumping = false;
                  if (simulation.network().survivesCut()) {
                    pump();
                  } else {
                    breakDown("connection reset");
                  }
                });
        return;
      }
      Runnable next = messages.poll();
      if (next != null) {
        next.run();
      }
      if (messages.size() == IN_FLIGHT_MAX - 1) {
        List.copyOf(streams).forEach(stream -> stream.resume.run());
      }
      pump();
    }
  }

  private final class Stream<T> implements StreamReceiver<T> {
    private final StreamReceiver<T> receiver;
    private Cancellable atManager = () -> {};
    private Runnable resume = () -> {};
    private boolean over;
    private boolean cancelled; // on the manager's side

    private Stream(StreamReceiver<T> receiver) {
      this.receiver = receiver;
    }

    private void begin(
        SimManager.Process process,
        Function<SimManager.Process, Function<Stream<T>, Cancellable>> call) {
      if (cancelled) {
        return;
      }
      Cancellable begun = call.apply(process).apply(this);
      if (begun instanceof Dispatcher.Following following) {
        resume = following::resume;
      }
      Runnable lost = () -> closed(LEADER_GONE);
      if (isForwarded(process)) {
        process.atDeath(lost);
      }
      atManager =
          () -> {
            process.forgetAtDeath(lost);
            begun.cancel();
          };
    }

    private void cancel() {
      cancelled = true;
      atManager.cancel();
    }

    @Override
    public void next(T message) {
      toAgent.send(() -> {
        if (!over) {
          receiver.next(message);
        }
      });
    }

    @Override
    public boolean isReady() {
      return toAgent.messages.size() < IN_FLIGHT_MAX;
    }

    @Override
    public void closed(String cause) {
      toAgent.send(() -> end(cause));
    }

    private void end(String cause) {
      if (!over) {
        over = true;
        streams.remove(this);
        receiver.closed(cause);
      }
    }
  }

  /**
   * Connects if needed, then passes the call to the leader, or rejects it if none appears in time.
   */
  private void admit(Duration timeout, Consumer<SimManager.Process> in, Runnable refuse) {
    if (peer.isEmpty()) {
      peer = simulation.manager(workerManagerPair.manager()).process();
      if (peer.isEmpty()) {
        breakDown("connection refused");
        return;
      }
      peer.get().atDeath(onDeath);
    }
    Optional<SimManager.Process> answering =
        peer.filter(SimManager.Process::leads).or(this::leader);
    if (answering.isPresent()) {
      in.accept(answering.get());
    } else if (forwardsCalls() && timeout.isPositive()) {
      Runnable again = () -> admit(timeout.minus(POLL_INTERVAL), in, refuse);
      simulation.time().after(POLL_INTERVAL, () -> unlessBroken(again));
    } else {
      refuse.run();
    }
  }

  private void unlessBroken(Runnable task) {
    if (!broken) {
      task.run();
    }
  }

  private Optional<SimManager.Process> leader() {
    if (!forwardsCalls() || !peer.filter(SimManager.Process::isAlive).isPresent()) {
      return Optional.empty();
    }
    return simulation.managers().stream()
        .filter(manager -> simulation.raft().leads(manager.index()))
        .flatMap(manager -> manager.process().stream())
        .filter(SimManager.Process::leads)
        .findFirst();
  }

  private boolean forwardsCalls() {
    return simulation.has(Feature.ROLE_CHANGES)
        || !simulation.has(Feature.NO_FORWARDING)
        || simulation.hasBegunDrill();
  }

  private boolean isForwarded(SimManager.Process answering) {
    return peer.filter(process -> process != answering).isPresent();
  }

  private <T> Cancellable open(
      StreamReceiver<T> receiver,
      Function<SimManager.Process, Function<Stream<T>, Cancellable>> call) {
    Stream<T> stream = new Stream<>(receiver);
    if (broken || closed) {
      simulation
          .time()
          .after(simulation.network().latency(), () -> stream.end("connection is closed"));
      return () -> {};
    }
    streams.add(stream);
    toManager.send(() ->
        admit(LEADER_WAIT, process -> stream.begin(process, call), () -> stream.closed(REFUSED)));
    return () -> {
      stream.over = true;
      streams.remove(stream);
      toManager.send(stream::cancel);
    };
  }

  private <R> CompletionStage<R> call(Function<SimManager.Process, CompletionStage<R>> request) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    if (broken || closed) {
      reply.completeExceptionally(new IOException("connection is closed"));
      return reply;
    }
    calls.add(reply);
    toManager.send(() ->
        answer(
            request,
            (value, error) ->
                toAgent.send(() -> {
                  calls.remove(reply);
                  complete(reply, value, error);
                })));
    return reply;
  }

  private <R> void answer(
      Function<SimManager.Process, CompletionStage<R>> request,
      BiConsumer<Optional<R>, Optional<Throwable>> reply) {
    admit(
        LEADER_WAIT,
        process ->
            answerOf(process, request)
                .whenComplete((value, error) ->
                    reply.accept(Optional.ofNullable(value), Optional.ofNullable(error))),
        () -> reply.accept(Optional.empty(), Optional.of(new IOException(REFUSED))));
  }

  private <R> CompletionStage<R> answerOf(
      SimManager.Process process, Function<SimManager.Process, CompletionStage<R>> request) {
    CompletionStage<R> answer = request.apply(process);
    if (!isForwarded(process)) {
      return answer;
    }
    CompletableFuture<R> passedBack = answer.toCompletableFuture().copy();
    Runnable lost = () -> passedBack.completeExceptionally(new IOException(LEADER_GONE));
    process.atDeath(lost);
    var _ = passedBack.whenComplete((value, error) -> process.forgetAtDeath(lost));
    return passedBack;
  }

  private static <R> void complete(
      CompletableFuture<R> reply, Optional<R> value, Optional<Throwable> error) {
    if (value.isPresent()) {
      reply.complete(value.get());
    } else {
      reply.completeExceptionally(error.orElseGet(() -> new IOException("no answer")));
    }
  }

  @Override
  public Cancellable session(SessionRequest request, StreamReceiver<SessionMessage> receiver) {
    SessionRequest.Builder sent = request.toBuilder();
    // The agent reads the real machine's values.
    sent.getDescriptionBuilder().setBootId(host.bootId()).setHeapBytes(SimWorkerHost.HEAP_BYTES);

    return open(
        receiver,
        process ->
            stream ->
                process
                    .dispatcher()
                    .session(
                        node,
                        host.address(),
                        isForwarded(process)
                            ? simulation.manager(workerManagerPair.manager()).nodeId()
                            : NodeId.NONE,
                        sent.build(),
                        stream));
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeat(HeartbeatRequest request) {
    CompletionStage<HeartbeatResponse> reply =
        call(process -> {
          return process.dispatcher().heartbeat(node, request);
        });
    return simulation.hasBug(InjectedBug.JUDGED_BY_NEW_PERIOD)
        ? reply.thenApply(this::previousReply)
        : reply;
  }

  private HeartbeatResponse previousReply(HeartbeatResponse reply) {
    HeartbeatResponse previous = lastReply.orElse(reply);
    lastReply = Optional.of(reply);
    return previous;
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeatOnFreshConnection(HeartbeatRequest request) {
    SimAgentLink fresh = new SimAgentLink(simulation, host, workerManagerPair.manager());
    CompletionStage<HeartbeatResponse> reply = fresh.heartbeat(request);
    reply.whenComplete((value, error) -> fresh.close());
    return reply;
  }

  @Override
  public Cancellable assignments(
      AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver) {
    StreamReceiver<AssignmentsMessage> watched =
        new AssignmentStreamChecker(simulation, node, receiver);
    return open(
        watched, process -> stream -> process.dispatcher().assignments(node, request, stream));
  }

  @Override
  public Cancellable follow(FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    StreamReceiver<NodeUpdate> watched = new NodeUpdateStreamChecker(simulation, node, receiver);
    return open(watched, process -> stream -> process.dispatcher().follow(node, request, stream));
  }

  @Override
  public CompletionStage<AppliedResponse> applied(AppliedRequest request) {
    return call(process -> process.dispatcher().applied(node, request));
  }

  @Override
  public CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(
      UpdateTaskStatusRequest request) {
    return call(process -> process.dispatcher().updateTaskStatus(node, request));
  }

  @Override
  public CompletionStage<TellTasksResponse> tellTasks(TellTasksRequest request) {
    return call(process -> process.dispatcher().tellTasks(node, request));
  }

  @Override
  public CompletionStage<AgentAnswerResponse> answer(AgentAnswer answer) {
    return call(process -> process.dispatcher().requests().answer(node, answer));
  }

  @Override
  public CompletionStage<TakeBreakResponse> takeBreak(TakeBreakRequest request) {
    return call(process -> process.dispatcher().takeBreak(node, request));
  }

  @Override
  public Cancellable listenSubscriptions(
      ListenSubscriptionsRequest request, StreamReceiver<SubscriptionMessage> receiver) {
    return open(receiver, process -> stream -> () -> {}); // service logs are not simulated
  }

  @Override
  public LogPublication publishLogs() {
    return new LogPublication() {
      @Override
      public boolean ready() {
        return false;
      }

      @Override
      public void send(PublishLogsMessage message) {}

      @Override
      public boolean ended() {
        return true;
      }

      @Override
      public void complete() {}
    };
  }

  private void managerDied() {
    simulation
        .time()
        .after(simulation.network().latency(), () -> breakWhenHealed("connection lost"));
  }

  private void breakWhenHealed(String why) {
    if (simulation.network().isCut(workerManagerPair)) {
      simulation.network().whenHealed(workerManagerPair, () -> breakDown(why));
    } else {
      breakDown(why);
    }
  }

  private void breakDown(String why) {
    if (broken) {
      return;
    }
    broken = true;
    peer.ifPresent(process -> process.forgetAtDeath(onDeath));
    for (Stream<?> stream : List.copyOf(streams)) {
      stream.cancel();
      stream.end(why);
    }
    List.copyOf(calls).forEach(call -> call.completeExceptionally(new IOException(why)));
    calls.clear();
  }

  /** Closes the connection from the agent's side, which also happens when its process dies. */
  @Override
  public void close() {
    if (broken || closed) {
      return;
    }
    closed = true;
    List<Stream<?>> open = List.copyOf(streams);
    open.forEach(stream -> stream.over = true);
    List.copyOf(calls)
        .forEach(call -> call.completeExceptionally(new IOException("connection is closed")));
    calls.clear();
    toManager.send(() -> {
      open.forEach(Stream::cancel);
      breakDown("closed");
    });
  }

  /** Drops the connection without notifying the manager, as in a power loss. */
  void drop() {
    closed = true;
    broken = true;
    peer.ifPresent(process -> process.forgetAtDeath(onDeath));
  }
}
