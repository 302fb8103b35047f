package dev.swarm.core.orchestrator;

import dev.swarm.core.spec.HostAddresses;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;

/** Restores the published ports of a service that is rolled back. */
final class RollbackEndpointBuilder {
  private RollbackEndpointBuilder() {}

  /**
   * Returns {@code current} with the published ports of {@code spec}, the spec being restored.
   * Dynamically allocated ports keep their current numbers.
   */
  static Endpoint forSpec(Endpoint current, ServiceSpec spec) {
    Endpoint.Builder endpoint = current.toBuilder().setSpec(spec.getEndpoint()).clearPorts();
    for (PortConfig port : HostAddresses.ports(spec)) {
      endpoint.addPorts(port.getPublishedPort() != 0 ? port : assigned(current, port));
    }
    return endpoint.build();
  }

  private static PortConfig assigned(Endpoint current, PortConfig wanted) {
    return current.getPortsList().stream()
        .filter(
            port ->
                port.getTargetPort() == wanted.getTargetPort()
                    && port.getProtocol() == wanted.getProtocol()
                    && port.getPublishMode() == wanted.getPublishMode())
        .findFirst()
        .map(port -> HostAddresses.on(port, wanted.getHostIp()))
        .orElse(wanted);
  }
}
