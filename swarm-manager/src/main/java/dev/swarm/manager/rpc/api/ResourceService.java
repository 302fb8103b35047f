package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.network.AttachmentControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.plan.Requests;
import docker.swarmkit.v1.AttachNetworkRequest;
import docker.swarmkit.v1.AttachNetworkResponse;
import docker.swarmkit.v1.DetachNetworkRequest;
import docker.swarmkit.v1.DetachNetworkResponse;
import docker.swarmkit.v1.ResourceAllocatorGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/**
 * Implements the ResourceAllocator gRPC service, through which nodes attach standalone containers
 * to swarm networks.
 */
public final class ResourceService extends ResourceAllocatorGrpc.ResourceAllocatorImplBase {
  private final Requests requests;
  private final Supplier<NodeId> caller;

  /** Creates the service. {@code caller} returns the calling node, or {@link NodeId#NONE}. */
  public ResourceService(Requests requests, Supplier<NodeId> caller) {
    this.requests = requests;
    this.caller = caller;
  }

  @Override
  public void attachNetwork(
      AttachNetworkRequest request, StreamObserver<AttachNetworkResponse> out) {
    NodeId node = caller.get();
    if (node.isNone()) {
      refuse(out);
    } else {
      Replies.submit(requests, AttachmentControl.attach(node, request), out);
    }
  }

  @Override
  public void detachNetwork(
      DetachNetworkRequest request, StreamObserver<DetachNetworkResponse> out) {
    NodeId node = caller.get();
    if (node.isNone()) {
      refuse(out);
    } else {
      Replies.submit(requests, AttachmentControl.detach(node, request), out);
    }
  }

  private static void refuse(StreamObserver<?> out) {
    out.onError(
        Status.PERMISSION_DENIED
            .withDescription("network attachment requests require a swarm node's TLS certificate")
            .asRuntimeException());
  }
}
