package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.network.allocator.VirtualIps;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/**
 * Allocates the published ports, fixed addresses and virtual IPs of a spec. A service keeps those
 * that it has.
 */
final class EndpointAllocator {
  private EndpointAllocator() {}

  static Endpoint allocate(SpecChange change) throws RejectedException {
    Refuse.ifPresent(FixedAddressAdmission.check(change));
    ServiceSpec spec = change.spec();
    Endpoint old = change.old().map(Service::endpoint).orElse(Endpoint.getDefaultInstance());
    Endpoint.Builder ports =
        old.toBuilder().clearSpec().clearPorts().addAllPorts(ports(change, old.getPortsList()));
    if (spec.hasEndpoint()) {
      ports.setSpec(spec.getEndpoint());
    }
    Endpoint endpoint = VirtualIps.assign(change.state(), spec, ports.build());
    Refuse.ifPresent(
        VirtualIps.missing(change.state(), spec, endpoint)
            .map(network ->
                Refuse.precondition(
                    "network %s has no address left for the service".formatted(network))));
    return endpoint;
  }

  private static List<PortConfig> ports(SpecChange change, List<PortConfig> before)
      throws RejectedException {
    ServiceSpec spec = change.spec();
    Snapshot draft = change.state();
    if (spec.getEndpoint().getPortsCount() == 0) {
      return List.of();
    }
    PublishedPortAllocator taken = PublishedPortAllocator.besides(change.oldId(), draft);
    List<PortConfig> wanted = HostAddresses.ports(spec);
    Refuse.ifPresent(
        withoutIngress(spec, draft)
            .or(() -> HostAddressValidator.notOnHostNetwork(spec, draft))
            .or(() -> taken.conflict(spec.getEndpoint())));
    return taken
        .assign(wanted, before)
        .orElseThrow(() ->
            new RejectedException(
                Refuse.precondition(
                    "every port from %d to %d is in use: specify the published port"
                        .formatted(
                            PublishedPortAllocator.DYNAMIC_MIN,
                            PublishedPortAllocator.DYNAMIC_MAX))));
  }

  private static Optional<Rejection> withoutIngress(ServiceSpec spec, Snapshot draft) {
    return Networks.publishesToIngress(spec) && Networks.ingress(draft).isEmpty()
        ? Optional.of(
            Refuse.precondition(
                "service needs ingress network, but no ingress network is present: create one with"
                    + " \"network create --driver overlay --ingress NAME\""))
        : Checks.OK;
  }
}
