package dev.swarm.node;

import dev.swarm.manager.Manager;
import dev.swarm.manager.rpc.tls.Authority;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes this manager from the Raft group before its node leaves the swarm. */
final class ManagerSelfDemoter {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerSelfDemoter.class);
  private static final int CALL_SECONDS_MAX = 3;
  private static final int WAIT_SECONDS_MAX = 8;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private ManagerSelfDemoter() {}

  /**
   * Asks the leader to demote this node, and waits up to 8 s. Does nothing on the last manager or
   * without a leader.
   */
  static void demote(Manager manager, String nodeId) {
    ControlGrpc.ControlBlockingStub control = ControlGrpc.newBlockingStub(manager.localChannel());
    try {
      if (ManagerCount.ask(manager.localChannel()).map(ManagerCount::isLast).orElse(true)) {
        return;
      }
      Node self = get(control, nodeId);
      var _ =
          control
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .updateNode(DesiredRoles.change(self, NodeRole.WORKER));
      Deadline deadline = Deadline.after(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
      while (!deadline.isExpired() && !manager.ended().toCompletableFuture().isDone()) {
        if (isWorker(control, nodeId)) {
          return;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (StatusRuntimeException e) {
      LOG.info(
          "a request to the managers failed while this manager was demoting itself to a"
              + " worker: {}",
          e.getStatus().getDescription());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether the node's demotion is complete. Throws if the leader rejects the query. */
  private static boolean isWorker(ControlGrpc.ControlBlockingStub control, String nodeId) {
    try {
      return get(control, nodeId).getRole() != NodeRole.MANAGER;
    } catch (StatusRuntimeException e) {
      // A demoted leader must stay until the Raft group has elected its replacement.
      if (e.getStatus().getCode() == Status.Code.UNAVAILABLE
          && !Authority.NONE_ANY_MORE.equals(e.getStatus().getDescription())) {
        return false;
      }
      throw e;
    }
  }

  private static Node get(ControlGrpc.ControlBlockingStub control, String nodeId) {
    return control
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .getNode(GetNodeRequest.newBuilder().setNodeId(nodeId).build())
        .getNode();
  }
}
