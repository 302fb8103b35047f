package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.edge.DirectCalls;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.NodeUpdatesGrpc;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.HeartbeatResponse;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import docker.swarmkit.v1.UpdateVolumeStatusRequest;
import docker.swarmkit.v1.UpdateVolumeStatusResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;

/**
 * Implements the Dispatcher gRPC service for agents. The caller is identified by its certificate,
 * never by the message.
 */
public final class DispatcherService extends DispatcherGrpc.DispatcherImplBase {
  private final Dispatcher dispatcher;

  public DispatcherService(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** Returns the unary methods that make up most of the agents' traffic. */
  public static List<DirectCalls.Method<?>> frequentMethods(Dispatcher dispatcher) {
    return List.of(
        new DirectCalls.Method<>(
            DispatcherGrpc.getHeartbeatMethod(), HeartbeatRequest.parser(), dispatcher::heartbeat),
        new DirectCalls.Method<>(
            DispatcherGrpc.getUpdateTaskStatusMethod(),
            UpdateTaskStatusRequest.parser(),
            dispatcher::updateTaskStatus),
        new DirectCalls.Method<>(
            NodeUpdatesGrpc.getAppliedMethod(), AppliedRequest.parser(), dispatcher::applied));
  }

  @Override
  public void session(SessionRequest request, StreamObserver<SessionMessage> out) {
    NodeId node = Caller.currentNode();
    String addr = CallerAddress.current();
    NodeId relay = Caller.currentRelay();
    GrpcStreamAdapter.stream(
        out, receiver -> dispatcher.session(node, addr, relay, request, receiver));
  }

  @Override
  public void assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> out) {
    NodeId node = Caller.currentNode();
    GrpcStreamAdapter.stream(out, receiver -> dispatcher.assignments(node, request, receiver));
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
    Replies.answer(dispatcher.heartbeat(Caller.currentNode(), request), out);
  }

  @Override
  public void updateTaskStatus(
      UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> out) {
    Replies.answer(dispatcher.updateTaskStatus(Caller.currentNode(), request), out);
  }

  /**
   * Ignores the report, since cluster volumes are unsupported. Succeeds so that the agent does not
   * retry.
   */
  @Override
  public void updateVolumeStatus(
      UpdateVolumeStatusRequest request, StreamObserver<UpdateVolumeStatusResponse> out) {
    out.onNext(UpdateVolumeStatusResponse.getDefaultInstance());
    out.onCompleted();
  }
}
