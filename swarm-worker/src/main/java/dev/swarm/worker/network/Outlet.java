package dev.swarm.worker.network;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.PublishedPort;
import java.util.List;

/**
 * A container's attachment to an overlay network, which may predate this daemon process.
 *
 * @param network the network's ID in the swarm
 * @param address the container's address on the network
 * @param suffix the unique suffix of its veth pair's names
 * @param ports the host ports that the daemon publishes for it; empty if the engine publishes them
 */
public record Outlet(String network, Ipv4 address, String suffix, List<PublishedPort> ports) {
  public Outlet {
    ports = List.copyOf(ports);
  }
}
