package dev.swarm.core.network.allocator;

import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.Addresses;
import docker.swarmkit.v1.IPAMConfig;
import java.math.BigInteger;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The address usage of one subnet, counted as Docker counts it.
 *
 * @param subnet in CIDR notation
 * @param inUse allocated and reserved addresses, including the network and broadcast addresses
 * @param available free addresses in the subnet's IP range; unsigned, at most 2^64 - 1
 */
public record SubnetUsage(String subnet, long inUse, long available) {
  public static Optional<SubnetUsage> of(IPAMConfig config, Addresses allocated) {
    return Subnet.parse(config.getSubnet()).map(subnet -> of(subnet, config, allocated));
  }

  private static SubnetUsage of(Subnet subnet, IPAMConfig config, Addresses allocated) {
    Stream<BigInteger> assigned =
        Stream.of(
                allocated.taken().keys(),
                config.getReservedMap().values(),
                Set.of(config.getGateway()))
            .flatMap(addresses -> addresses.stream().flatMap(text -> subnet.find(text).stream()));
    Stream<BigInteger> unusable =
        Stream.of(subnet.first(), subnet.last())
            .filter(address ->
                !isBetween(
                    address,
                    AddressPool.usableFirst(subnet, subnet),
                    AddressPool.usableLast(subnet, subnet)));
    Set<BigInteger> used = Stream.concat(assigned, unusable).collect(Collectors.toSet());
    Subnet range = Subnet.parse(config.getRange()).filter(subnet::contains).orElse(subnet);
    long usedInRange =
        used.stream().filter(address -> isBetween(address, range.first(), range.last())).count();
    BigInteger free = range.last().subtract(range.first()).add(BigInteger.valueOf(1 - usedInRange));
    return new SubnetUsage(
        subnet.prefix(), used.size(), free.bitLength() > Long.SIZE ? -1 : free.longValue());
  }

  private static boolean isBetween(BigInteger address, BigInteger first, BigInteger last) {
    return address.compareTo(first) >= 0 && address.compareTo(last) <= 0;
  }
}
