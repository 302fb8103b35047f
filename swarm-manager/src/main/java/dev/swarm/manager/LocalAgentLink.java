package dev.swarm.manager;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.AgentLink.LogPublication;
import dev.swarm.core.base.io.Promises;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.operation.exec.ExecBroker;
import dev.swarm.manager.operation.image.ImageStorage;
import dev.swarm.manager.operation.logs.LogBroker;
import dev.swarm.manager.operation.volume.TransferBroker;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import dev.swarm.v1.VolumeFrame;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * In-process connection from an agent to the manager in the same JVM, without network or
 * certificate. It closes when the manager closes.
 */
final class LocalAgentLink implements AgentLink {
  private final NodeId node;
  private final String addr;
  private final Dispatcher dispatcher;
  private final LogBroker broker;
  private final ExecBroker execs;
  private final TransferBroker transfers;
  private final ImageStorage images;
  private final Consumer<LocalAgentLink> onClose;
  private final Promises promises = new Promises();
  private final Set<TrackedStream<?>> open = ConcurrentHashMap.newKeySet();
  private volatile String closeReason = "";

  LocalAgentLink(
      NodeId node,
      String addr,
      Dispatcher dispatcher,
      LogBroker broker,
      ExecBroker execs,
      TransferBroker transfers,
      ImageStorage images,
      Consumer<LocalAgentLink> onClose) {
    this.node = node;
    this.addr = addr;
    this.dispatcher = dispatcher;
    this.broker = broker;
    this.execs = execs;
    this.transfers = transfers;
    this.images = images;
    this.onClose = onClose;
  }

  @Override
  public Cancellable session(SessionRequest request, StreamReceiver<SessionMessage> receiver) {
    return stream(receiver, own -> dispatcher.session(node, addr, request, own));
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeat(HeartbeatRequest request) {
    return promises.follow(dispatcher.heartbeat(node, request));
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeatOnFreshConnection(HeartbeatRequest request) {
    return heartbeat(request);
  }

  @Override
  public Cancellable assignments(
      AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver) {
    return stream(receiver, own -> dispatcher.assignments(node, request, own));
  }

  @Override
  public Cancellable follow(FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    return stream(receiver, own -> dispatcher.follow(node, request, own));
  }

  @Override
  public CompletionStage<AppliedResponse> applied(AppliedRequest request) {
    return promises.follow(dispatcher.applied(node, request));
  }

  @Override
  public CompletionStage<TakeBreakResponse> takeBreak(TakeBreakRequest request) {
    return promises.follow(dispatcher.takeBreak(node, request));
  }

  @Override
  public CompletionStage<TellTasksResponse> tellTasks(TellTasksRequest request) {
    return promises.follow(dispatcher.tellTasks(node, request));
  }

  @Override
  public CompletionStage<AgentAnswerResponse> answer(AgentAnswer answer) {
    return promises.follow(dispatcher.requests().answer(node, answer));
  }

  @Override
  public CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(
      UpdateTaskStatusRequest request) {
    return promises.follow(dispatcher.updateTaskStatus(node, request));
  }

  @Override
  public Cancellable listenSubscriptions(
      ListenSubscriptionsRequest request, StreamReceiver<SubscriptionMessage> receiver) {
    return stream(receiver, own -> broker.listen(node, own));
  }

  @Override
  public LogPublication publishLogs() {
    return broker.publish(node, () -> {});
  }

  @Override
  public StreamReceiver<ExecOutput> attachExec(StreamReceiver<ExecInput> receiver) {
    return duplex(receiver, own -> execs.attach(node, own));
  }

  @Override
  public StreamReceiver<VolumeFrame> attachVolume(StreamReceiver<VolumeFrame> receiver) {
    return duplex(receiver, own -> transfers.attach(node, own));
  }

  @Override
  public BlobReader readBlobs() {
    return request ->
        promises.follow(
            images
                .read(node, request)
                .exceptionallyCompose(failure ->
                    CompletableFuture.failedFuture(Replies.status(failure).asException())));
  }

  private <I, O> StreamReceiver<O> duplex(
      StreamReceiver<I> receiver, Function<StreamReceiver<I>, StreamReceiver<O>> attach) {
    TrackedStream<I> input = new TrackedStream<>(receiver);
    StreamReceiver<O> output = attach.apply(input);
    track(input, streamReceiver -> () -> output.closed(closeReason));
    return output;
  }

  @Override
  public void close() {
    close("the in-process connection between the worker and its manager was closed");
  }

  /** Closes like a broken connection: streams end with {@code why} and calls fail. */
  void close(String why) {
    closeReason = why;
    promises.close(new IllegalStateException(why));
    open.forEach(trackedStream -> trackedStream.end(why));
    onClose.accept(this);
  }

  private <T> Cancellable stream(
      StreamReceiver<T> receiver, Function<StreamReceiver<T>, Cancellable> call) {
    if (!closeReason.isEmpty()) {
      // A session request that reached the dispatcher would mark the node Ready.
      receiver.closed(closeReason);
      return () -> {};
    }
    return track(new TrackedStream<>(receiver), call);
  }

  private <T> Cancellable track(
      TrackedStream<T> trackedStream, Function<StreamReceiver<T>, Cancellable> call) {
    open.add(trackedStream);
    trackedStream.begin(call.apply(trackedStream));
    // Check after registering, or a close between the two steps would be missed.
    if (!closeReason.isEmpty()) {
      trackedStream.end(closeReason);
    }
    return trackedStream::cancel;
  }

  /** Wraps a stream's receiver so that it is notified of the end at most once. */
  private final class TrackedStream<T> implements StreamReceiver<T> {
    private final StreamReceiver<T> receiver;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile Cancellable call = () -> {};

    private TrackedStream(StreamReceiver<T> receiver) {
      this.receiver = receiver;
    }

    private void begin(Cancellable begun) {
      call = begun;
    }

    @Override
    public void next(T message) {
      if (!ended.get()) {
        receiver.next(message);
      }
    }

    @Override
    public void closed(String cause) {
      open.remove(this);
      if (ended.compareAndSet(false, true)) {
        receiver.closed(cause);
      }
    }

    private void end(String why) {
      closed(why);
      call.cancel();
    }

    private void cancel() {
      ended.set(true);
      open.remove(this);
      call.cancel();
    }
  }
}
