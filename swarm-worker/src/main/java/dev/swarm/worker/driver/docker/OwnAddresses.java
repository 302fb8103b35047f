package dev.swarm.worker.driver.docker;

import dev.swarm.core.network.view.Ipv4;
import java.util.Optional;

/** Looks up this node's own IP address on an overlay network. Thread-safe. */
public interface OwnAddresses {
  /**
   * Returns this node's IP on the overlay network with ID {@code network}. This IP serves DNS, and
   * on the ingress network it is also the gateway.
   */
  Optional<Ipv4> on(String network);
}
