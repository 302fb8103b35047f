package dev.swarm.core.network.allocator;

import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the {@linkplain FixedAddress fixed addresses} of a swarm. The subnets of overlay networks
 * never overlap, so an address also identifies its network.
 */
public final class FixedAddresses {
  /** A rollback needs the addresses of the previous spec. */
  private static final TableIndex<Service, String> SERVICES =
      TableIndex.byEach(
          service -> in(Stream.concat(Stream.of(service.spec()), service.previous().stream())));

  private static final TableIndex<DeployPart, String> DEPLOY_PARTS =
      TableIndex.byEach(
          part -> in(part.object().getServicesList().stream().map(StackService::getSpec)));

  private FixedAddresses() {}

  private static List<String> in(Stream<ServiceSpec> specs) {
    return specs.flatMap(spec -> FixedAddress.addressesOf(spec).stream()).distinct().toList();
  }

  /**
   * Returns the addresses that must not be allocated dynamically: those of services, and those that
   * a running deploy has yet to give to a service.
   */
  static Set<String> reserved(Snapshot snapshot) {
    Set<String> reserved = new HashSet<>(snapshot.services().groups(SERVICES));
    reserved.addAll(snapshot.table(StoredKinds.DEPLOY_PARTS).groups(DEPLOY_PARTS));
    return reserved;
  }

  /** Returns the service whose current spec has the address. */
  public static Optional<Service> owner(Snapshot snapshot, String address) {
    return snapshot
        .services()
        .in(SERVICES, address)
        .filter(service -> FixedAddress.addressesOf(service.spec()).contains(address))
        .findAny();
  }

  /** Says why no task can ever have the address on this overlay network. */
  public static Optional<String> unusable(Network network, String address) {
    return AddressPool.of(network, Set.of()).unusable(address);
  }
}
