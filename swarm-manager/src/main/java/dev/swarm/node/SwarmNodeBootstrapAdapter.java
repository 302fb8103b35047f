package dev.swarm.node;

import dev.swarm.manager.Manager;
import dev.swarm.node.bootstrap.BootstrapNodeOperations;
import dev.swarm.v1.BootstrapSwarm;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets automatic swarm formation initialize or join a swarm on the {@link SwarmNode}.
 *
 * @param advertised the configured advertise address; unless empty, it overrides the address found
 *     in the peer list
 */
record SwarmNodeBootstrapAdapter(SwarmNode node, String advertised)
    implements BootstrapNodeOperations {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(20);

  @Override
  public MembershipState membershipState() {
    return switch (node.phase()) {
      case OPENED, INACTIVE, CLOSED -> MembershipState.OUTSIDE;
      case INITIALIZING, JOINING -> MembershipState.JOINING;
      case JOIN_REFUSED -> MembershipState.REFUSED;
      case MEMBER, LOCKED, EXPIRED, FAILED -> MembershipState.INSIDE;
    };
  }

  @Override
  public void init(String advertise) {
    node.init(advertised.isEmpty() ? advertise : "");
  }

  @Override
  public void join(BootstrapSwarm swarm, String advertise) {
    node.join(
        JoinRequest.of(swarm.getWorkerToken(), swarm.getManagersList().toArray(String[]::new))
            .withAdvertiseAddr(advertised.isEmpty() ? advertise : ""),
        JOIN_TIMEOUT);
  }

  @Override
  public Optional<String> worker() {
    LocalNodeStatus now = node.status();
    return now.manager() ? Optional.empty() : Optional.of(now.nodeId());
  }

  @Override
  public void promote(String nodeId, int most) {
    if (node.status().controlAvailable()) {
      WorkerPromoter.ask(node.channel(), nodeId, most);
    }
  }

  @Override
  public void clearRejectedJoin() {
    node.leave(true);
  }

  /**
   * Reads the worker join token from the local manager's copy of the state, so it works without a
   * Raft leader.
   */
  @Override
  public BootstrapSwarm joinInfo() {
    return node.manager()
        .filter(Manager::isReady)
        .flatMap(manager -> manager.requests().snapshot().cluster())
        .map(
            cluster ->
                BootstrapSwarm.newBuilder()
                    .setWorkerToken(cluster.object().getRootCa().getJoinTokens().getWorker())
                    .addAllManagers(
                        node.status().remoteManagers().stream()
                            .map(LocalNodeStatus.Peer::addr)
                            .toList())
                    .build())
        .orElseGet(BootstrapSwarm::getDefaultInstance);
  }
}
