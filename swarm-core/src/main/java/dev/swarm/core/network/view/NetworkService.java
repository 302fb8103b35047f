package dev.swarm.core.network.view;

import dev.swarm.core.model.ServiceId;
import java.util.List;
import java.util.Optional;

/**
 * A service's VIP and published ports on one overlay network.
 *
 * @param virtualIp the VIP; absent with DNS round-robin
 * @param ports the routing mesh ports; only used on the ingress network
 * @param stopped whether the service is stopped or scaled to zero, so that no task will come
 */
public record NetworkService(
    ServiceId id,
    String name,
    Optional<Ipv4> virtualIp,
    List<PublishedPort> ports,
    boolean stopped) {
  public NetworkService {
    ports = List.copyOf(ports);
  }

  /** Creates a service that is not stopped. */
  public NetworkService(
      ServiceId id, String name, Optional<Ipv4> virtualIp, List<PublishedPort> ports) {
    this(id, name, virtualIp, ports, false);
  }
}
