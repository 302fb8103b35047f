package dev.swarm.worker.agent.session;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.AgentLink.LogPublication;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
import dev.swarm.v1.AgentRequestsGrpc;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.NodeUpdatesGrpc;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumesGrpc;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.LogBrokerGrpc;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.PublishLogsResponse;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An agent's connection to a manager, over gRPC. The caller supplies the channels and configures
 * TLS on them. One long-lived channel carries the control streams. It needs keep-alive pings, or a
 * stream on a dead connection would never fail. Thread-safe.
 */
public final class GrpcAgentLink implements AgentLink {
  private static final long HEARTBEAT_TIMEOUT_MILLIS =
      SessionTimeouts.HEARTBEAT_TIMEOUT_MAX.toMillis();
  private static final long REPORT_TIMEOUT_MILLIS = 10_000;
  private static final long BLOB_TIMEOUT_MILLIS = 30_000;
  // A status is acknowledged after its commit, which takes long during a mass deployment. A timeout
  // ends the session, which adds load. Heartbeats detect an unreachable manager much sooner.
  private static final long STATUS_TIMEOUT_MILLIS = 120_000;
  // Docker Engine managers do not limit message size, and a full assignment can exceed 4 MiB.
  private static final int INBOUND_BYTES_MAX = 256 << 20;

  /**
   * Their replies complete on the network thread, because the agent only hands them to its loop.
   */
  private static final Set<MethodDescriptor<?, ?>> FREQUENT =
      Set.of(
          DispatcherGrpc.getHeartbeatMethod(),
          DispatcherGrpc.getUpdateTaskStatusMethod(),
          NodeUpdatesGrpc.getAppliedMethod());

  private final ManagedChannel standing;
  private final Supplier<ManagedChannel> fresh;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Each forwarded connection is an exec session, and a manager limits a node's connections. */
  private final SharedChannel execChannel;

  /**
   * Ends exec sessions and image downloads with the link, so that they stop if the leader is lost.
   */
  private final Context.CancellableContext execs = Context.ROOT.withCancellation();

  /**
   * Creates a link.
   *
   * @param standing called once for the persistent channel, which is shut down on close
   * @param fresh supplies a single-use channel for each repeat of an unanswered heartbeat, and for
   *     each volume transfer, image download and group of concurrent exec sessions
   */
  public GrpcAgentLink(Supplier<ManagedChannel> standing, Supplier<ManagedChannel> fresh) {
    this.standing = standing.get();
    this.fresh = fresh;
    execChannel = new SharedChannel(fresh);
  }

  @Override
  public Cancellable session(SessionRequest request, StreamReceiver<SessionMessage> receiver) {
    return stream(DispatcherGrpc.getSessionMethod(), request, receiver);
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeat(HeartbeatRequest request) {
    return unary(standing, DispatcherGrpc.getHeartbeatMethod(), request, HEARTBEAT_TIMEOUT_MILLIS);
  }

  @Override
  public CompletionStage<HeartbeatResponse> heartbeatOnFreshConnection(HeartbeatRequest request) {
    if (closed.get()) {
      return CompletableFuture.failedFuture(Status.CANCELLED.asRuntimeException());
    }
    ManagedChannel channel = fresh.get();
    CompletableFuture<HeartbeatResponse> reply =
        unary(channel, DispatcherGrpc.getHeartbeatMethod(), request, HEARTBEAT_TIMEOUT_MILLIS);
    var _ = reply.whenComplete((response, error) -> channel.shutdownNow());
    return reply;
  }

  @Override
  public Cancellable assignments(
      AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver) {
    return stream(DispatcherGrpc.getAssignmentsMethod(), request, receiver);
  }

  @Override
  public Cancellable follow(FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    return stream(NodeUpdatesGrpc.getFollowMethod(), request, receiver);
  }

  @Override
  public CompletionStage<AppliedResponse> applied(AppliedRequest request) {
    return unary(standing, NodeUpdatesGrpc.getAppliedMethod(), request, REPORT_TIMEOUT_MILLIS);
  }

  @Override
  public CompletionStage<TakeBreakResponse> takeBreak(TakeBreakRequest request) {
    return unary(standing, NodeUpdatesGrpc.getTakeBreakMethod(), request, REPORT_TIMEOUT_MILLIS);
  }

  @Override
  public CompletionStage<TellTasksResponse> tellTasks(TellTasksRequest request) {
    return unary(standing, NodeUpdatesGrpc.getTellTasksMethod(), request, REPORT_TIMEOUT_MILLIS);
  }

  @Override
  public CompletionStage<AgentAnswerResponse> answer(AgentAnswer answer) {
    return unary(standing, AgentRequestsGrpc.getAnswerMethod(), answer, REPORT_TIMEOUT_MILLIS);
  }

  @Override
  public CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(
      UpdateTaskStatusRequest request) {
    return unary(
        standing, DispatcherGrpc.getUpdateTaskStatusMethod(), request, STATUS_TIMEOUT_MILLIS);
  }

  @Override
  public Cancellable listenSubscriptions(
      ListenSubscriptionsRequest request, StreamReceiver<SubscriptionMessage> receiver) {
    return stream(LogBrokerGrpc.getListenSubscriptionsMethod(), request, receiver);
  }

  @Override
  public LogPublication publishLogs() {
    Publication publication = new Publication();
    ClientCalls.asyncClientStreamingCall(
        standing.newCall(LogBrokerGrpc.getPublishLogsMethod(), CallOptions.DEFAULT), publication);
    return publication;
  }

  @Override
  public StreamReceiver<ExecOutput> attachExec(StreamReceiver<ExecInput> receiver) {
    Context previous = execs.attach();
    try {
      return bulkStream(execChannel, ExecGrpc.getAttachMethod(), receiver);
    } finally {
      execs.detach(previous);
    }
  }

  @Override
  public StreamReceiver<VolumeFrame> attachVolume(StreamReceiver<VolumeFrame> receiver) {
    return bulkStream(new SharedChannel(fresh), VolumesGrpc.getAttachVolumeMethod(), receiver);
  }

  @Override
  public BlobReader readBlobs() {
    ManagedChannel channel = fresh.get();
    Context.CancellationListener end = context -> channel.shutdownNow();
    execs.addListener(end, Runnable::run);
    return new BlobReader() {
      @Override
      public CompletionStage<BlobChunk> read(GetBlobRequest request) {
        return unary(channel, PushedImagesGrpc.getGetBlobMethod(), request, BLOB_TIMEOUT_MILLIS);
      }

      @Override
      public void close() {
        execs.removeListener(end);
        channel.shutdownNow();
      }
    };
  }

  /**
   * Uses a separate channel, so that heartbeats do not queue behind the data. A new connection also
   * gets the native cipher, which may not have been loaded yet when the daemon first connected. The
   * receiver runs on the network thread, and must not block.
   */
  private <Q, R> StreamReceiver<Q> bulkStream(
      SharedChannel shared, MethodDescriptor<Q, R> method, StreamReceiver<R> receiver) {
    ManagedChannel channel = shared.acquire();
    StreamReceiver<R> closing =
        new StreamReceiver<>() {
          @Override
          public void next(R message) {
            receiver.next(message);
          }

          @Override
          public void closed(String cause) {
            shared.release();
            receiver.closed(cause);
          }
        };
    return sender(
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(method, CallOptions.DEFAULT.withExecutor(Runnable::run)),
            observer(closing)));
  }

  private static <T> StreamReceiver<T> sender(StreamObserver<T> call) {
    return new StreamReceiver<>() {
      private boolean cancelled;

      @Override
      public synchronized void next(T message) {
        if (!cancelled) {
          call.onNext(message);
        }
      }

      @Override
      public synchronized void closed(String cause) {
        cancelled = true;
        call.onError(Status.CANCELLED.withDescription(cause).asRuntimeException());
      }
    };
  }

  @Override
  public void close() {
    closed.set(true);
    execs.close();
    standing.shutdownNow();
  }

  private static <Q, R> CompletableFuture<R> unary(
      Channel channel, MethodDescriptor<Q, R> method, Q request, long timeoutMillis) {
    CompletableFuture<R> future = new CompletableFuture<>();
    ClientCall<Q, R> call =
        channel.newCall(
            method,
            (FREQUENT.contains(method)
                    ? CallOptions.DEFAULT.withExecutor(Runnable::run)
                    : CallOptions.DEFAULT)
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS));
    ClientCalls.asyncUnaryCall(
        call,
        request,
        new StreamObserver<R>() {
          @Override
          public void onNext(R value) {
            future.complete(value);
          }

          @Override
          public void onError(Throwable error) {
            future.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {
            if (!future.isDone()) {
              future.completeExceptionally(
                  Status.INTERNAL
                      .withDescription("the manager ended this node's gRPC call without a reply")
                      .asRuntimeException());
            }
          }
        });
    return future;
  }

  private <Q, R> Cancellable stream(
      MethodDescriptor<Q, R> method, Q request, StreamReceiver<R> receiver) {
    ClientCall<Q, R> call =
        standing.newCall(method, CallOptions.DEFAULT.withMaxInboundMessageSize(INBOUND_BYTES_MAX));
    ClientCalls.asyncServerStreamingCall(call, request, observer(receiver));
    return () -> call.cancel("this node's agent cancelled its gRPC stream from the manager", null);
  }

  private static <R> StreamObserver<R> observer(StreamReceiver<R> receiver) {
    return new StreamObserver<R>() {
      @Override
      public void onNext(R value) {
        receiver.next(value);
      }

      @Override
      public void onError(Throwable error) {
        receiver.closed(text(error));
      }

      @Override
      public void onCompleted() {
        receiver.closed("the manager ended the gRPC stream to this node");
      }
    };
  }

  private static String text(Throwable error) {
    Status status = Status.fromThrowable(error);
    String text = GrpcStatusText.of(status);
    return status.getDescription() == null ? text : status.getCode().name() + ": " + text;
  }

  private static final class Publication
      implements LogPublication, ClientResponseObserver<PublishLogsMessage, PublishLogsResponse> {
    private volatile @Nullable ClientCallStreamObserver<PublishLogsMessage> out;
    private volatile boolean ended;
    private volatile Runnable onReady = () -> {};

    @Override
    public void whenReady(Runnable listener) {
      onReady = listener;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<PublishLogsMessage> requestStream) {
      out = requestStream;
      requestStream.setOnReadyHandler(() -> onReady.run());
    }

    @Override
    public void onNext(PublishLogsResponse value) {
      ended = true;
    }

    @Override
    public void onError(Throwable error) {
      ended = true;
    }

    @Override
    public void onCompleted() {
      ended = true;
    }

    @Override
    public boolean ready() {
      ClientCallStreamObserver<PublishLogsMessage> stream = out;
      return stream != null && !ended && stream.isReady();
    }

    @Override
    public void send(PublishLogsMessage message) {
      ClientCallStreamObserver<PublishLogsMessage> stream = out;
      if (stream != null && !ended) {
        stream.onNext(message);
      }
    }

    @Override
    public boolean ended() {
      return ended;
    }

    @Override
    public void complete() {
      ClientCallStreamObserver<PublishLogsMessage> stream = out;
      if (stream != null && !ended) {
        stream.onCompleted();
      }
    }
  }
}
