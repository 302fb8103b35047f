package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.PublishedPort;
import java.util.List;

/**
 * A container's attachment to an overlay network, which may predate this daemon process.
 *
 * @param network the network's ID in the swarm
 * @param address the container's address on the network
 * @param suffix the unique suffix of its veth pair's names
 * @param ports the host ports that the daemon publishes for it; empty if the engine publishes them
 * @param localSubnets the subnets of the container's node-local networks; set only on ingress
 * @param underlayMtu the underlay MTU for which the veth pair was created; 0 if unknown
 */
public record Outlet(
    String network,
    Ipv4 address,
    String suffix,
    List<PublishedPort> ports,
    List<Ipv4Prefix> localSubnets,
    int underlayMtu) {
  public Outlet {
    ports = List.copyOf(ports);
    localSubnets = List.copyOf(localSubnets);
  }

  Outlet withUnderlayMtu(int mtu) {
    return new Outlet(network, address, suffix, ports, localSubnets, mtu);
  }
}
