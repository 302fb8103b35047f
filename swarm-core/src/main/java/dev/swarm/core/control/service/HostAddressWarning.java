package dev.swarm.core.control.service;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.HostAddresses;
import docker.swarmkit.v1.Service;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Warns if some nodes cannot bind a service's published ports to a specific host IP. */
public final class HostAddressWarning {
  private static final int NAMED_MAX = 5;

  private HostAddressWarning() {}

  /**
   * Returns a warning that names the nodes that cannot bind the service's ports to a specific host
   * IP; empty if there are none.
   *
   * @param nodes the cluster's nodes; only called if the service has such a port
   */
  public static Optional<String> of(Service service, Supplier<List<Node>> nodes) {
    if (!HostAddresses.anyIn(service.getEndpoint().getPortsList())) {
      return Optional.empty();
    }
    List<String> unable =
        nodes.get().stream()
            .filter(node -> !node.runsSupportedDaemon())
            .map(Node::name)
            .sorted()
            .toList();
    if (unable.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("service %s publishes a port on one host address, which Docker Engine nodes and older"
                + " Swarm versions do not support. These nodes keep the port closed and run none of"
                + " the service's tasks: %s%s")
            .formatted(
                service.getSpec().getAnnotations().getName(),
                String.join(", ", unable.subList(0, Math.min(NAMED_MAX, unable.size()))),
                unable.size() > NAMED_MAX ? " and " + (unable.size() - NAMED_MAX) + " more" : ""));
  }
}
