package dev.swarm.core.control.service;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Collections;
import java.util.List;

/**
 * Moves a published port or a fixed address between two services that one operation changes. The
 * old owner gives the port up in an update of its own, so that two services can also swap ports,
 * and so that the automatic rollback of its next update does not claim the port again.
 */
public final class PortHandover {
  private PortHandover() {}

  /** Whether the service has a port or a fixed address that {@code other} needs. */
  public static boolean blocks(Service owner, ServiceSpec other) {
    return owner.endpoint().getPortsList().stream().anyMatch(port -> conflicts(port, other))
        || shareAddress(owner.spec(), other);
  }

  /** Whether both specs ask for a port or an address that only one service can have. */
  public static boolean conflict(ServiceSpec spec, ServiceSpec other) {
    return spec.getEndpoint().getPortsList().stream().anyMatch(port -> conflicts(port, other))
        || shareAddress(spec, other);
  }

  private static boolean shareAddress(ServiceSpec spec, ServiceSpec other) {
    return !Collections.disjoint(FixedAddress.addressesOf(spec), FixedAddress.addressesOf(other));
  }

  /** Returns the owner's spec without the ports and addresses that {@code replacement} needs. */
  public static ServiceSpec release(Service owner, ServiceSpec replacement) {
    List<PortConfig> released =
        owner.endpoint().getPortsList().stream()
            .filter(port -> conflicts(port, replacement))
            .toList();
    ServiceSpec.Builder spec = owner.spec().toBuilder();
    List<String> needed = FixedAddress.addressesOf(replacement);
    for (NetworkAttachmentConfig.Builder network : spec.getTaskBuilder().getNetworksBuilderList()) {
      if (needed.contains(network.getDriverAttachmentOptsOrDefault(FixedAddress.OPTION, ""))) {
        network.removeDriverAttachmentOpts(FixedAddress.OPTION);
      }
    }
    // The label must not name a port that is gone, so its addresses move into the ports.
    spec.getAnnotationsBuilder().removeLabels(HostAddresses.LABEL);
    if (owner.stable().isEmpty()) {
      // The successor needs the port immediately, so this update cannot wait for a promotion.
      spec.getAnnotationsBuilder().removeLabels(CanaryPolicy.COUNT_LABEL);
    }
    spec.getEndpointBuilder().clearPorts();
    HostAddresses.ports(owner.spec()).stream()
        .filter(port -> released.stream().noneMatch(allocated -> isAllocatedAs(port, allocated)))
        .forEach(spec.getEndpointBuilder()::addPorts);
    return HostAddresses.explicit(spec.build(), owner.spec());
  }

  /** Returns an earlier spec, with the service's current ports if another service has taken one. */
  public static ServiceSpec withAvailablePorts(Snapshot state, Service service, ServiceSpec spec) {
    if (PublishedPortAllocator.besides(service.id(), state)
        .conflict(spec.getEndpoint())
        .isEmpty()) {
      return spec;
    }
    ServiceSpec source = service.spec();
    ServiceSpec.Builder changed = spec.toBuilder().setEndpoint(source.getEndpoint());
    changed.getAnnotationsBuilder().removeLabels(HostAddresses.LABEL);
    changed.getEndpointBuilder().clearPorts().addAllPorts(HostAddresses.ports(source));
    return changed.build();
  }

  private static boolean isAllocatedAs(PortConfig port, PortConfig allocated) {
    return port.getProtocol() == allocated.getProtocol()
        && (port.getPublishedPort() == 0
            ? port.getTargetPort() == allocated.getTargetPort()
            : port.getPublishedPort() == allocated.getPublishedPort());
  }

  /** Two host-mode ports conflict only on one node, which the scheduler prevents. */
  private static boolean conflicts(PortConfig port, ServiceSpec other) {
    return port.getPublishedPort() != 0
        && other.getEndpoint().getPortsList().stream()
            .anyMatch(wanted ->
                wanted.getPublishedPort() == port.getPublishedPort()
                    && wanted.getProtocol() == port.getProtocol()
                    && (wanted.getPublishMode() == PortConfig.PublishMode.INGRESS
                        || port.getPublishMode() == PortConfig.PublishMode.INGRESS));
  }
}
