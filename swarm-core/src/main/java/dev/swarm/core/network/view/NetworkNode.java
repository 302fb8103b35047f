package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import java.util.Optional;

/**
 * A node that is attached to an overlay network.
 *
 * @param tunnelEndpoint the node's data path address, to which other nodes send VXLAN packets;
 *     {@link #NOWHERE} while it is not known, or the node is isolated
 * @param address the node's own address on the network, used for load balancing and DNS
 * @param stock whether it is a Docker Engine node, which learns endpoints by gossip
 */
public record NetworkNode(
    NodeId id, IpAddress tunnelEndpoint, Optional<Ipv4> address, boolean stock) {
  static final Ipv4 NOWHERE = new Ipv4(0);

  /** Creates a node with an IPv4 data path address. */
  public NetworkNode(NodeId id, Ipv4 dataPath, Optional<Ipv4> address, boolean stock) {
    this(id, (IpAddress) dataPath, address, stock);
  }

  /** Creates the entry for a node that runs this project's daemon rather than Docker Engine. */
  public NetworkNode(NodeId id, IpAddress tunnelEndpoint, Optional<Ipv4> address) {
    this(id, tunnelEndpoint, address, false);
  }

  /**
   * Creates the entry for a node that runs this project's daemon and receives VXLAN packets at an
   * IPv4 address.
   */
  public NetworkNode(NodeId id, Ipv4 dataPath, Optional<Ipv4> address) {
    this(id, dataPath, address, false);
  }

  /**
   * Returns the address at which the node receives VXLAN packets if it is IPv4, otherwise 0.0.0.0.
   */
  public Ipv4 dataPath() {
    return tunnelEndpoint instanceof Ipv4 ipv4 ? ipv4 : NOWHERE;
  }

  /** Whether the node's data path address is known. */
  public boolean isReachable() {
    return !tunnelEndpoint.equals(NOWHERE);
  }
}
