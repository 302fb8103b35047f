package dev.swarm.core.spec;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.PortConfig;

/**
 * Host port that one task binds on its node.
 *
 * @param address the host address; empty if the task occupies the port on all addresses
 */
@PublicApi
public record NodePort(int port, PortConfig.Protocol protocol, String address) {
  /** A port on all addresses. */
  public NodePort(int port, PortConfig.Protocol protocol) {
    this(port, protocol, "");
  }

  /** The same port on {@code hostAddress}. */
  public NodePort on(String hostAddress) {
    return new NodePort(port, protocol, hostAddress);
  }

  /** Whether one node cannot bind both ports. */
  public boolean conflictsWith(NodePort other) {
    return port == other.port
        && protocol == other.protocol
        && (address.isEmpty() || other.address.isEmpty() || address.equals(other.address));
  }

  @Override
  public String toString() {
    return port + "/" + protocol.name().toLowerCase(java.util.Locale.ROOT);
  }
}
