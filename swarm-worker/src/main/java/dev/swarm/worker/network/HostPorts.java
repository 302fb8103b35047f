package dev.swarm.worker.network;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.PublishedPort;
import java.util.List;

/**
 * Publishes host ports for individual containers whose ports the engine delegates to the daemon.
 * Thread-safe.
 */
public interface HostPorts {
  /**
   * Sets the ports that are forwarded to a container. Idempotent.
   *
   * @param network the network's ID in the swarm
   * @param address the container's address on the network
   * @param ports replaces the container's previous ports
   * @throws KernelException if a port is in use
   */
  void publish(String network, Ipv4 address, List<PublishedPort> ports) throws KernelException;

  /** Removes all of the container's published ports. */
  void revoke(String network, Ipv4 address);
}
