package dev.swarm.core.network.view;

import dev.swarm.core.model.ServiceId;
import java.util.List;
import java.util.Optional;

/**
 * A service's VIP and published ports on one overlay network.
 *
 * @param virtualIp the VIP; absent with DNS round-robin
 * @param ports the routing mesh ports; only used on the ingress network
 */
public record NetworkService(
    ServiceId id, String name, Optional<Ipv4> virtualIp, List<PublishedPort> ports) {
  public NetworkService {
    ports = List.copyOf(ports);
  }
}
