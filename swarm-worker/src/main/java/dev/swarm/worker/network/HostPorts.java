package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import java.util.List;

/**
 * Forwards host ports to a container whose default gateway is on an overlay network. For such
 * containers, Docker Engine leaves port forwarding to the network driver. Thread-safe.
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

  void revoke(String network, Ipv4 address);
}
