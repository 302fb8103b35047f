package dev.swarm.node;

import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The number of a cluster's managers, used to warn a leaving manager about a loss of quorum.
 *
 * @param reachable the managers that the leader can reach, including this one
 */
record ManagerCount(int reachable, int all) {
  private static final int SECONDS_MAX = 3;

  static Optional<ManagerCount> ask(Channel leader) {
    try {
      List<ManagerStatus> managers =
          ControlGrpc.newBlockingStub(leader)
              .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
              .listNodes(ListNodesRequest.getDefaultInstance())
              .getNodesList()
              .stream()
              .filter(Node::hasManagerStatus)
              .map(Node::getManagerStatus)
              .toList();
      long reachable =
          managers.stream().filter(m -> m.getReachability() == Reachability.REACHABLE).count();
      return Optional.of(new ManagerCount((int) reachable, managers.size()));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  boolean losesQuorumWithoutOne() {
    return reachable - 1 <= all / 2;
  }

  boolean isLast() {
    return all <= 1;
  }
}
