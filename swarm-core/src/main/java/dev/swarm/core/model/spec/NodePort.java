package dev.swarm.core.model.spec;

import docker.swarmkit.v1.PortConfig;

/**
 * A host port that a task binds on its node.
 *
 * @param address the node's IP address to bind; empty for all addresses
 */
public record NodePort(int port, PortConfig.Protocol protocol, String address) {
  /** Creates a port that is bound on all of the node's IP addresses. */
  public NodePort(int port, PortConfig.Protocol protocol) {
    this(port, protocol, "");
  }

  /** Returns a copy that is bound only on the IP address {@code hostAddress}. */
  public NodePort on(String hostAddress) {
    return new NodePort(port, protocol, hostAddress);
  }

  /**
   * Whether both ports have the same number and protocol and overlapping addresses, so that one
   * node cannot bind both.
   */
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
