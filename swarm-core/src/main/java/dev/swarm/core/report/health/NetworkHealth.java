package dev.swarm.core.report.health;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeHosts;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.IPAMConfig;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health facts of one overlay network.
 *
 * @param nodes the number of nodes with tasks on the network
 * @param addressesTaken the addresses in use by tasks, services and nodes
 * @param addresses the number of allocatable addresses, capped at {@code Long.MAX_VALUE}
 * @param removed whether the network was removed, but is still in use on some nodes
 * @param overlap a host network that overlaps one of the subnets
 */
public record NetworkHealth(
    String name,
    int nodes,
    long addressesTaken,
    long addresses,
    boolean removed,
    Optional<Overlap> overlap) {
  /** The number of unallocatable addresses in a subnet: network, gateway and broadcast. */
  private static final BigInteger RESERVED = BigInteger.valueOf(3);

  /**
   * An overlay subnet that overlaps a host's network.
   *
   * @param node the name of the first node that uses {@code hostNetwork}
   * @param ingress whether the subnet belongs to the ingress network
   */
  public record Overlap(String subnet, String hostNetwork, String node, boolean ingress) {}

  private record HostNetwork(Subnet subnet, String node) {}

  /** Returns the facts of all overlay networks, sorted by name. */
  public static List<NetworkHealth> of(Snapshot state) {
    Collection<HostNetwork> hosts = hostNetworks(state);
    Stream<NetworkHealth> existing =
        state.networks().stream()
            .filter(Network::spansNodes)
            .map(network -> of(state, network, false, overlap(network, hosts)));
    Stream<NetworkHealth> removing =
        state.removedNetworks().map(network -> of(state, network, true, Optional.empty()));
    return Stream.concat(existing, removing)
        .sorted(Comparator.comparing(NetworkHealth::name).thenComparing(NetworkHealth::removed))
        .toList();
  }

  private static NetworkHealth of(
      Snapshot state, Network network, boolean removed, Optional<Overlap> overlap) {
    Addresses used = state.addressesOf(network.id());
    return new NetworkHealth(
        network.name(),
        used.present().size(),
        used.taken().size(),
        capacity(network),
        removed,
        overlap);
  }

  private static Collection<HostNetwork> hostNetworks(Snapshot state) {
    Map<String, HostNetwork> hosts = new LinkedHashMap<>();
    for (Node node : state.nodes().stream().sorted(Comparator.comparing(Node::name)).toList()) {
      NodeHosts.networksOf(node).stream()
          .flatMap(text -> Subnet.parse(text).stream())
          .forEach(host -> hosts.putIfAbsent(host.prefix(), new HostNetwork(host, node.name())));
    }
    return hosts.values();
  }

  private static Optional<Overlap> overlap(Network network, Collection<HostNetwork> hosts) {
    return network.object().getIpam().getConfigsList().stream()
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream())
        .flatMap(own ->
            hosts.stream()
                .filter(host -> host.subnet().overlaps(own))
                .map(host ->
                    new Overlap(
                        own.prefix(), host.subnet().prefix(), host.node(), network.isIngress())))
        .findFirst();
  }

  private static long capacity(Network network) {
    BigInteger capacity = BigInteger.ZERO;
    for (IPAMConfig config : network.object().getIpam().getConfigsList()) {
      String range = config.getRange().isEmpty() ? config.getSubnet() : config.getRange();
      capacity =
          capacity.add(Subnet.parse(range).map(NetworkHealth::capacity).orElse(BigInteger.ZERO));
    }
    return capacity.min(BigInteger.valueOf(Long.MAX_VALUE)).longValueExact();
  }

  private static BigInteger capacity(Subnet subnet) {
    BigInteger all = subnet.last().subtract(subnet.first()).add(BigInteger.ONE);
    return all.subtract(RESERVED).max(BigInteger.ZERO);
  }
}
