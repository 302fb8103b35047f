package dev.swarm.core.loop.adopt;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.wire.FromWire;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/**
 * Converts Docker's services. Each endpoint gets exactly the form that an update of the service
 * computes, because any difference would make that update replace the tasks.
 */
final class ServiceConverter {
  private ServiceConverter() {}

  /** Converts the services, except those that await deletion. */
  static List<Service> convert(DockerState docker, List<Network> networks) {
    List<String> ingress = networks.stream().filter(Network::isIngress).map(Network::id).toList();
    return docker.services().stream()
        .filter(service -> !service.getPendingDelete())
        .map(service -> convert(service, ingress))
        .toList();
  }

  private static Service convert(docker.swarmkit.v1.Service wire, List<String> ingress) {
    ServiceSpec spec = SpecNormalizer.service(wire.getSpec());
    var service =
        wire.toBuilder().setSpec(spec).setEndpoint(endpoint(spec, wire.getEndpoint(), ingress));
    if (SpecNormalizer.constraintProblem(wire.getPreviousSpec().getTask()).isPresent()) {
      service.clearPreviousSpec(); // a rollback to it would fail
    } else if (wire.hasPreviousSpec()) {
      service.setPreviousSpec(SpecNormalizer.service(wire.getPreviousSpec()));
    }
    if (ServiceMode.parse(spec).isJob()) {
      service.setJobStatus(wire.getJobStatus()); // present even if Docker has not set it yet
    }
    return FromWire.service(service.build());
  }

  private static Endpoint endpoint(ServiceSpec spec, Endpoint allocated, List<String> ingress) {
    Endpoint.Builder endpoint =
        Endpoint.newBuilder()
            .addAllPorts(ports(spec.getEndpoint().getPortsList(), allocated.getPortsList()));
    if (spec.hasEndpoint()) {
      endpoint.setSpec(spec.getEndpoint()); // Docker omits it for dnsrr without ports
    }
    List<String> order = new ArrayList<>(ingress);
    spec.getTask().getNetworksList().forEach(network -> order.add(network.getTarget()));
    allocated.getVirtualIpsList().stream()
        .filter(ip -> !ip.getAddr().isEmpty()) // Docker also lists node-local networks
        .sorted(Comparator.comparingInt(ip -> order.indexOf(ip.getNetworkId())))
        .forEach(endpoint::addVirtualIps);
    return endpoint.build();
  }

  /** Converts the endpoint of an outdated task, so that a rollback finds the task up to date. */
  static Endpoint taskEndpoint(Endpoint endpoint) {
    return endpoint.toBuilder()
        .clearPorts()
        .addAllPorts(ports(endpoint.getSpec().getPortsList(), endpoint.getPortsList()))
        .build();
  }

  /** Returns the ports in the order of the spec; Docker lists automatically assigned ones last. */
  private static List<PortConfig> ports(List<PortConfig> wanted, List<PortConfig> allocated) {
    List<PortConfig> assigned = new ArrayList<>(allocated);
    wanted.forEach(assigned::remove);
    List<PortConfig> ports = new ArrayList<>();
    for (PortConfig port : wanted) {
      ports.add(lacksNumber(port) ? takeAssigned(port, assigned) : port);
    }
    return ports;
  }

  /** Whether {@code port} is an ingress port without a published port number. */
  static boolean lacksNumber(PortConfig port) {
    return port.getPublishedPort() == 0 && port.getPublishMode() == PortConfig.PublishMode.INGRESS;
  }

  private static PortConfig takeAssigned(PortConfig port, List<PortConfig> assigned) {
    for (Iterator<PortConfig> candidates = assigned.iterator(); candidates.hasNext(); ) {
      PortConfig candidate = candidates.next();
      if (candidate.toBuilder().clearPublishedPort().build().equals(port)) {
        candidates.remove();
        return candidate;
      }
    }
    return port;
  }
}
