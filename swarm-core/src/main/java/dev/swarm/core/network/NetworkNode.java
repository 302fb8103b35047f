package dev.swarm.core.network;

import dev.swarm.core.model.NodeId;
import java.util.Optional;

/**
 * A node with a part in a network.
 *
 * @param tunnelEndpoint the node's data path address, to which other nodes send VXLAN packets;
 *     {@link #NOWHERE} while it is not known
 * @param address its own on the network, from which it answers for virtual addresses and names
 * @param stock whether it is a stock engine, which hears by gossip who else is there
 */
public record NetworkNode(
    NodeId id, IpAddress tunnelEndpoint, Optional<Ipv4> address, boolean stock) {
  static final Ipv4 NOWHERE = new Ipv4(0);

  /** A node with an IPv4 data path. */
  public NetworkNode(NodeId id, Ipv4 dataPath, Optional<Ipv4> address, boolean stock) {
    this(id, (IpAddress) dataPath, address, stock);
  }

  /** A native node. */
  public NetworkNode(NodeId id, IpAddress tunnelEndpoint, Optional<Ipv4> address) {
    this(id, tunnelEndpoint, address, false);
  }

  /** A native node with an IPv4 data path. */
  public NetworkNode(NodeId id, Ipv4 dataPath, Optional<Ipv4> address) {
    this(id, dataPath, address, false);
  }

  /** The {@link #tunnelEndpoint} if it is an IPv4 address, otherwise 0.0.0.0. */
  public Ipv4 dataPath() {
    return tunnelEndpoint instanceof Ipv4 ipv4 ? ipv4 : NOWHERE;
  }

  /** Whether it is known where frames for it go. */
  public boolean isReachable() {
    return !tunnelEndpoint.equals(NOWHERE);
  }
}
