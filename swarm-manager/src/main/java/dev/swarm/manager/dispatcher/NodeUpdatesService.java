package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import dev.swarm.manager.api.Replies;
import dev.swarm.manager.tls.Caller;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.AppliedResponse;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.NodeUpdatesGrpc;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TakeBreakResponse;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.TellTasksResponse;
import io.grpc.stub.StreamObserver;

/**
 * Implements the NodeUpdates gRPC service, which streams assignments and network state to nodes
 * that run the Swarm daemon.
 */
public final class NodeUpdatesService extends NodeUpdatesGrpc.NodeUpdatesImplBase {
  private final Dispatcher dispatcher;

  public NodeUpdatesService(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<NodeUpdate> out) {
    NodeId node = Caller.currentNode();
    GrpcStreamAdapter.stream(
        out, receiver -> dispatcher.follow(node, request, receiver), Dispatcher.Following::resume);
  }

  @Override
  public void applied(AppliedRequest request, StreamObserver<AppliedResponse> out) {
    Replies.answer(dispatcher.applied(Caller.currentNode(), request), out);
  }

  @Override
  public void takeBreak(TakeBreakRequest request, StreamObserver<TakeBreakResponse> out) {
    Replies.answer(dispatcher.takeBreak(Caller.currentNode(), request), out);
  }

  @Override
  public void tellTasks(TellTasksRequest request, StreamObserver<TellTasksResponse> out) {
    Replies.answer(dispatcher.tellTasks(Caller.currentNode(), request), out);
  }
}
