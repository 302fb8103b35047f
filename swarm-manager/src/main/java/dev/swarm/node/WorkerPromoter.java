package dev.swarm.node;

import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.Version;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Promotes a worker to manager at its own request, during automatic swarm formation. */
final class WorkerPromoter {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerPromoter.class);
  private static final int SECONDS_MAX = 3;

  private WorkerPromoter() {}

  /**
   * Promotes the node if the swarm has fewer than {@code most} managers, including unreachable
   * ones. Failures are only logged.
   */
  static void ask(Channel leader, String nodeId, int most) {
    ControlBlockingStub control =
        ControlGrpc.newBlockingStub(leader).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    try {
      List<Node> nodes = control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
      long managers = nodes.stream().filter(WorkerPromoter::hasDesiredManagerRole).count();
      for (Node node : nodes) {
        if (node.getId().equals(nodeId) && !hasDesiredManagerRole(node) && managers < most) {
          var unused = control.updateNode(manager(node));
          LOG.info(
              "promoting node {} to manager at that node's request during swarm bootstrap", nodeId);
        }
      }
    } catch (StatusRuntimeException e) {
      LOG.debug(
          "cannot promote bootstrap peer {} to manager yet; the peer will repeat its request",
          nodeId,
          e);
    }
  }

  private static boolean hasDesiredManagerRole(Node node) {
    return node.getSpec().getDesiredRole() == NodeRole.MANAGER;
  }

  private static UpdateNodeRequest manager(Node node) {
    return UpdateNodeRequest.newBuilder()
        .setNodeId(node.getId())
        .setNodeVersion(Version.newBuilder().setIndex(node.getMeta().getVersion().getIndex()))
        .setSpec(node.getSpec().toBuilder().setDesiredRole(NodeRole.MANAGER))
        .build();
  }
}
