package dev.swarm.manager.dispatcher;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.NodeUpdatesGrpc;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/**
 * Implements the NodeUpdates gRPC service, which streams assignments and network state to nodes
 * that run the Swarm daemon.
 */
public final class NodeUpdatesService implements BindableService {
  /**
   * The Follow method with responses as bytes, so that the leader can reuse a serialized update and
   * a follower forwards it without parsing.
   */
  private static final MethodDescriptor<FollowRequest, byte[]> FOLLOW =
      NodeUpdatesGrpc.getFollowMethod().toBuilder(
              NodeUpdatesGrpc.getFollowMethod().getRequestMarshaller(), new BytesMarshaller())
          .build();

  private final NodeUpdateEncoder plain = new NodeUpdateEncoder(false);
  private final NodeUpdateEncoder compressing = new NodeUpdateEncoder(true);
  private final Dispatcher dispatcher;

  public NodeUpdatesService(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(NodeUpdatesGrpc.SERVICE_NAME)
        .addMethod(FOLLOW, ServerCalls.asyncServerStreamingCall(this::follow))
        .addMethod(NodeUpdatesGrpc.getAppliedMethod(), ServerCalls.asyncUnaryCall(this::applied))
        .addMethod(
            NodeUpdatesGrpc.getTakeBreakMethod(), ServerCalls.asyncUnaryCall(this::takeBreak))
        .addMethod(
            NodeUpdatesGrpc.getTellTasksMethod(), ServerCalls.asyncUnaryCall(this::tellTasks))
        .build();
  }

  private void follow(FollowRequest request, StreamObserver<byte[]> out) {
    NodeId node = Caller.currentNode();
    NodeUpdateEncoder encoder = request.getAcceptsCompression() ? compressing : plain;
    GrpcStreamAdapter.stream(
        out,
        encoder::encode,
        (StreamReceiver<NodeUpdate> receiver) -> dispatcher.follow(node, request, receiver),
        Dispatcher.Following::resume);
  }

  private void applied(AppliedRequest request, StreamObserver<AppliedResponse> out) {
    Replies.answer(dispatcher.applied(Caller.currentNode(), request), out);
  }

  private void takeBreak(TakeBreakRequest request, StreamObserver<TakeBreakResponse> out) {
    Replies.answer(dispatcher.takeBreak(Caller.currentNode(), request), out);
  }

  private void tellTasks(TellTasksRequest request, StreamObserver<TellTasksResponse> out) {
    Replies.answer(dispatcher.tellTasks(Caller.currentNode(), request), out);
  }
}
