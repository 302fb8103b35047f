package dev.swarm.worker.engine.docker;

import dev.swarm.core.PublicApi;
import dev.swarm.core.network.Ipv4;
import java.util.Optional;

/** Looks up this node's own IP address on an overlay network. Thread-safe. */
@PublicApi
public interface OwnAddresses {
  /**
   * Returns the address, which serves DNS and is the gateway on the ingress network.
   *
   * @param network the network's ID in the cluster
   */
  Optional<Ipv4> on(String network);
}
