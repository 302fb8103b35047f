package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.Addresses;
import docker.swarmkit.v1.IPAMConfig;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The IP address ranges of one network from which tasks, services and nodes get addresses. */
final class AddressPool {
  private final List<SubnetRange> parts = new ArrayList<>();

  /**
   * The allocatable addresses of one subnet, from {@code first} to {@code last} inclusive.
   *
   * @param kept the gateway and the user's reserved addresses, which are never allocated
   */
  private record SubnetRange(Subnet subnet, BigInteger first, BigInteger last, Set<String> kept) {
    private Optional<String> next(Addresses taken) {
      BigInteger size = last.subtract(first).add(BigInteger.ONE);
      if (size.signum() <= 0) {
        return Optional.empty();
      }
      BigInteger candidate =
          subnet
              .find(taken.last())
              .map(number -> number.add(BigInteger.ONE))
              .filter(this::isInside)
              .orElse(first);
      // If any address is free, one is found within this many candidates.
      long attempts =
          Math.min(
              taken.taken().size() + kept.size() + 1L,
              size.bitLength() < Long.SIZE ? size.longValue() : Long.MAX_VALUE);
      for (long attempt = 0; attempt < attempts; attempt++) {
        String text = subnet.text(candidate);
        if (!taken.taken().contains(text) && !kept.contains(text)) {
          return Optional.of(text + "/" + subnet.bits());
        }
        BigInteger following = candidate.add(BigInteger.ONE);
        candidate = isInside(following) ? following : first;
      }
      return Optional.empty();
    }

    private boolean isInside(BigInteger number) {
      return number.compareTo(first) >= 0 && number.compareTo(last) <= 0;
    }
  }

  private AddressPool() {}

  static AddressPool of(Network network) {
    AddressPool pool = new AddressPool();
    for (IPAMConfig config : network.object().getIpam().getConfigsList()) {
      Subnet.parse(config.getSubnet()).ifPresent(subnet -> pool.add(subnet, config));
    }
    return pool;
  }

  private void add(Subnet subnet, IPAMConfig config) {
    Set<String> kept = new HashSet<>();
    Subnet.address(config.getGateway()).ifPresent(address -> kept.add(address.getHostAddress()));
    config
        .getReservedMap()
        .values()
        .forEach(reserved ->
            Subnet.address(reserved).ifPresent(address -> kept.add(address.getHostAddress())));
    Subnet range = Subnet.parse(config.getRange()).filter(subnet::contains).orElse(subnet);
    parts.add(new SubnetRange(subnet, usableFirst(subnet, range), usableLast(subnet, range), kept));
  }

  /**
   * Returns the lowest address of {@code range}. Skips the subnet's network address unless the
   * subnet has only one or two addresses.
   */
  static BigInteger usableFirst(Subnet subnet, Subnet range) {
    BigInteger first = range.first();
    return first.equals(subnet.first()) && subnet.bits() < subnet.width() - 1
        ? first.add(BigInteger.ONE)
        : first;
  }

  static BigInteger usableLast(Subnet subnet, Subnet range) {
    BigInteger last = range.last();
    boolean broadcast =
        subnet.isIpv4() && last.equals(subnet.last()) && subnet.bits() < subnet.width() - 1;
    return broadcast ? last.subtract(BigInteger.ONE) : last;
  }

  boolean covers(String address) {
    return parts.stream().anyMatch(subnetRange -> subnetRange.subnet.find(address).isPresent());
  }

  /**
   * Returns the address {@code wanted} in CIDR notation if it is in one of the network's subnets
   * and is neither taken nor reserved.
   */
  Optional<String> find(String wanted, Addresses taken) {
    for (SubnetRange subnetRange : parts) {
      Optional<String> text = subnetRange.subnet.find(wanted).map(subnetRange.subnet::text);
      if (text.isPresent()) {
        boolean free =
            !taken.taken().contains(text.get()) && !subnetRange.kept.contains(text.get());
        return free ? Optional.of(text.get() + "/" + subnetRange.subnet.bits()) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the next free address after the last allocated one, in CIDR notation. It is IPv6 only
   * if the network has no IPv4 subnet, because a task gets one address and nodes cannot use IPv6
   * ones.
   */
  Optional<String> next(Addresses taken) {
    boolean hasIpv4 = parts.stream().anyMatch(range -> range.subnet().isIpv4());
    for (SubnetRange subnetRange : parts) {
      Optional<String> found =
          subnetRange.subnet().isIpv4() == hasIpv4 ? subnetRange.next(taken) : Optional.empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
