package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Cluster;

/**
 * The tokens with which nodes join a swarm. Both are secrets, so {@link #toString} omits them.
 *
 * @param worker admits a node as a worker
 * @param manager admits a node as a manager, which controls the whole swarm
 */
@PublicApi
public record JoinTokens(String worker, String manager) {
  static JoinTokens of(Cluster cluster) {
    var tokens = cluster.getRootCa().getJoinTokens();
    return new JoinTokens(tokens.getWorker(), tokens.getManager());
  }

  @Override
  public String toString() {
    return "JoinTokens[redacted]";
  }
}
