package dev.swarm.core.base.io;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AgentAnswerResponse;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.GetBlobRequest;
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
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The connection between one agent and one manager's dispatcher. The agent's identity comes from
 * the connection's certificate, never from a message. Implementations use gRPC, direct calls within
 * one JVM, or the simulator's network.
 *
 * <p>No method blocks. The implementation chooses the thread that calls receivers and completes
 * stages.
 */
@PublicApi
@PublicApi.Only({})
public interface AgentLink extends AutoCloseable {
  /** SwarmKit's error text with which a manager ends the session of an unknown node. */
  String UNKNOWN_NODE = "node not registered";

  /** Part of the error with which a manager refuses a second machine with a node's identity. */
  String COPY_OF_NODE = " is a copy of node ";

  /** The prefix of the close cause if the manager does not implement a method. */
  String UNIMPLEMENTED = "UNIMPLEMENTED";

  /**
   * Opens the session stream; its first message carries the session id. Cancelling ends the
   * session.
   */
  Cancellable session(SessionRequest request, StreamReceiver<SessionMessage> receiver);

  /** Sends a heartbeat on the link's long-lived connection. */
  CompletionStage<HeartbeatResponse> heartbeat(HeartbeatRequest request);

  /**
   * Sends a heartbeat on a new connection, which gets through while the long-lived connection is
   * stalled in TCP retransmission backoff. Cancelling the result may close the new connection.
   */
  CompletionStage<HeartbeatResponse> heartbeatOnFreshConnection(HeartbeatRequest request);

  Cancellable assignments(AssignmentsRequest request, StreamReceiver<AssignmentsMessage> receiver);

  /**
   * Opens one ordered stream of the node's assignments and network state. If unsupported, as by
   * default, the stream closes with a cause that begins with {@link #UNIMPLEMENTED}.
   */
  default Cancellable follow(FollowRequest request, StreamReceiver<NodeUpdate> receiver) {
    receiver.closed(UNIMPLEMENTED);
    return () -> {};
  }

  /**
   * Reports to the manager how far the node has configured its kernel with the overlay network
   * updates that it received. A no-op by default.
   */
  default CompletionStage<AppliedResponse> applied(AppliedRequest request) {
    return CompletableFuture.completedFuture(AppliedResponse.getDefaultInstance());
  }

  /** Reports the node's tasks to a manager that requested them. A no-op by default. */
  default CompletionStage<TellTasksResponse> tellTasks(TellTasksRequest request) {
    return CompletableFuture.completedFuture(TellTasksResponse.getDefaultInstance());
  }

  /**
   * Announces that the daemon is stopping gracefully and will return soon. The session ends, and
   * the node keeps its tasks. A no-op by default.
   */
  default CompletionStage<TakeBreakResponse> takeBreak(TakeBreakRequest request) {
    return CompletableFuture.completedFuture(TakeBreakResponse.getDefaultInstance());
  }

  /** Answers a request that arrived in the session stream. A no-op by default. */
  default CompletionStage<AgentAnswerResponse> answer(AgentAnswer answer) {
    return CompletableFuture.completedFuture(AgentAnswerResponse.getDefaultInstance());
  }

  CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(UpdateTaskStatusRequest request);

  Cancellable listenSubscriptions(
      ListenSubscriptionsRequest request, StreamReceiver<SubscriptionMessage> receiver);

  /** Opens a stream that sends task logs to the manager. */
  LogPublication publishLogs();

  /**
   * Opens the stream of an exec session, and returns its sending side. Closing that side cancels
   * the stream. Unsupported by default.
   */
  default StreamReceiver<ExecOutput> attachExec(StreamReceiver<ExecInput> receiver) {
    throw new UnsupportedOperationException("the node's connection does not support exec");
  }

  /**
   * Opens the stream of a volume transfer, and returns its thread-safe sending side. Closing that
   * side cancels the stream. The stream must not delay heartbeats. Unsupported by default.
   */
  default StreamReceiver<VolumeFrame> attachVolume(StreamReceiver<VolumeFrame> receiver) {
    throw new UnsupportedOperationException("the node's connection cannot transfer volumes");
  }

  /**
   * Opens a connection for pushed images, which must not delay heartbeats. Unsupported by default.
   */
  default BlobReader readBlobs() {
    return request ->
        CompletableFuture.failedFuture(
            new UnsupportedOperationException("the node's connection cannot transfer images"));
  }

  /** Drops the connection; streams are closed, pending calls fail. */
  @Override
  void close();

  /** An agent's stream of task log messages to a manager: one gRPC {@code PublishLogs} call. */
  interface LogPublication {
    /** Whether the transport would take a message without buffering it. */
    boolean ready();

    /** Asks for a call, on any thread, whenever {@link #ready} may have become true. */
    default void whenReady(Runnable listener) {}

    /** Sends a log message, unless the manager has ended the call. */
    void send(PublishLogsMessage message);

    /** Whether the manager ended the call, for instance because the subscription is gone. */
    boolean ended();

    /** Ends the log stream normally. */
    void complete();
  }

  /** Reads the pushed images of the node's tasks. Thread-safe. */
  interface BlobReader extends AutoCloseable {
    CompletionStage<BlobChunk> read(GetBlobRequest request);

    @Override
    default void close() {}
  }
}
