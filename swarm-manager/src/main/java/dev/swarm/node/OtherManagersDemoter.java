package dev.swarm.node;

import dev.swarm.manager.Manager;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Demotes the other managers through Raft before a new cluster is forced, if the swarm has a
 * quorum. They would otherwise keep that quorum, and continue as a second swarm.
 */
final class OtherManagersDemoter {
  private static final Logger LOG = LoggerFactory.getLogger(OtherManagersDemoter.class);
  private static final int CALL_SECONDS_MAX = 3;
  private static final int WAIT_SECONDS_MAX = 45;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Manager manager;
  private final String self;

  OtherManagersDemoter(Manager manager, String self) {
    this.manager = manager;
    this.self = self;
  }

  /** Returns when this manager is the only voter, or after 45 s. */
  void demoteIfPossible() {
    if (!isVoterOfAQuorum()) {
      return;
    }
    Deadline deadline = Deadline.after(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    try {
      while (!demoteRemaining()) {
        if (deadline.isExpired()) {
          LOG.warn("cannot demote the other managers: stop them, or they may form a second swarm");
          return;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isVoterOfAQuorum() {
    if (manager.voters().weighted().size() <= 1
        || !(manager.leads() || manager.otherLeader().isPresent())) {
      return false;
    }
    try {
      return nodes().stream()
          .anyMatch(
              node -> isSelf(node) && node.hasManagerStatus() && DesiredRoles.isManager(node));
    } catch (StatusRuntimeException e) {
      LOG.debug("no quorum answers before the new cluster is forced", e);
      return false;
    }
  }

  /** Returns whether no other manager remains. */
  private boolean demoteRemaining() {
    try {
      List<Node> others =
          nodes().stream()
              .filter(node ->
                  !isSelf(node) && (node.hasManagerStatus() || DesiredRoles.isManager(node)))
              .toList();
      others.stream().filter(DesiredRoles::isManager).forEach(this::demote);
      return others.isEmpty() && manager.leads();
    } catch (StatusRuntimeException e) {
      LOG.debug("cannot list the other managers, retrying", e);
      return false;
    }
  }

  /** The leader refuses a running manager's demotion until the failed managers are demoted. */
  private void demote(Node node) {
    try {
      var _ = control().updateNode(DesiredRoles.change(node, NodeRole.WORKER));
    } catch (StatusRuntimeException e) {
      LOG.debug("cannot demote manager {} yet, retrying", node.getId(), e);
    }
  }

  private List<Node> nodes() {
    return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private ControlBlockingStub control() {
    return ControlGrpc.newBlockingStub(manager.localChannel())
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private boolean isSelf(Node node) {
    return node.getId().equals(self);
  }
}
