package dev.swarm.node;

import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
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
      long managers = nodes.stream().filter(DesiredRoles::isManager).count();
      for (Node node : nodes) {
        if (node.getId().equals(nodeId) && !DesiredRoles.isManager(node) && managers < most) {
          var _ = control.updateNode(DesiredRoles.change(node, NodeRole.MANAGER));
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
}
