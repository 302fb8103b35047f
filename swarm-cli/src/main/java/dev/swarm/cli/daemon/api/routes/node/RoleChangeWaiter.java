package dev.swarm.cli.daemon.api.routes.node;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits for a node's promotion or demotion to take effect, so that the API does not report success
 * early.
 */
public final class RoleChangeWaiter {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final LeaderGrpcClient swarm;

  public RoleChangeWaiter(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  /**
   * Waits up to 20 s until a promoted or demoted node has the role {@code desiredRole}. Returns
   * early if that node is not ready, is removed or gets another desired role, or if the local node
   * stops being a manager during a demotion.
   *
   * @throws ApiErrorException on timeout; the role change continues in the background
   */
  void await(Node before, NodeRole desiredRole) throws IOException {
    if (hasRole(before, desiredRole) || before.getStatus().getState() != NodeStatus.State.READY) {
      return;
    }
    if (!Deadline.after(TIMEOUT, POLL_INTERVAL, Sleeper.real(), "the role change")
        .await(() -> isOver(before.getId(), desiredRole))) {
      throw ApiErrorException.unavailable(
          desiredRole == NodeRole.MANAGER ? notYetManager(before) : notYetWorker(before));
    }
  }

  private boolean isOver(String id, NodeRole desiredRole) {
    try {
      Node now =
          swarm.control().getNode(GetNodeRequest.newBuilder().setNodeId(id).build()).getNode();
      return now.getSpec().getDesiredRole() != desiredRole || hasRole(now, desiredRole);
    } catch (ApiErrorException e) {
      return desiredRole == NodeRole.WORKER; // this node itself was demoted
    } catch (StatusRuntimeException e) {
      // The role is unknown during an election.
      return e.getStatus().getCode() == Status.Code.NOT_FOUND;
    }
  }

  private static boolean hasRole(Node node, NodeRole role) {
    Optional<Reachability> votes =
        node.hasManagerStatus()
            ? Optional.of(node.getManagerStatus().getReachability())
            : Optional.empty();
    return node.getRole() == role
        && (role == NodeRole.MANAGER
            ? votes.equals(Optional.of(Reachability.REACHABLE))
            : votes.isEmpty());
  }

  private static String notYetManager(Node node) {
    String name = node.getDescription().getHostname();
    return ("node %s is not a manager yet, %d s after the promotion request: check \"docker info\""
            + " and the daemon log on that node (is its advertised address free and reachable"
            + " from the managers?). The node keeps trying to become a manager until you demote"
            + " it.")
        .formatted(name, TIMEOUT.toSeconds());
  }

  private static String notYetWorker(Node node) {
    return "node %s is still a manager, %d s after the demotion request: the managers keep retrying the demotion"
        .formatted(node.getDescription().getHostname(), TIMEOUT.toSeconds());
  }
}
