package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.Addresses;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The IP address ranges of one network from which tasks, services and nodes get addresses. */
final class AddressPool {
  private final List<SubnetRange> parts = new ArrayList<>();

  /** The fixed addresses in the network's subnets. */
  private final Set<String> fixed = new HashSet<>();

  /**
   * The allocatable addresses of one subnet, from {@code first} to {@code last} inclusive.
   *
   * @param kept the gateway and the user's reserved addresses, which are never allocated
   */
  private record SubnetRange(Subnet subnet, BigInteger first, BigInteger last, Set<String> kept) {
    private Optional<String> next(Addresses taken, Set<String> fixed) {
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
              taken.taken().size() + kept.size() + fixed.size() + 1L,
              size.bitLength() < Long.SIZE ? size.longValue() : Long.MAX_VALUE);
      for (long attempt = 0; attempt < attempts; attempt++) {
        String text = subnet.text(candidate);
        if (!taken.taken().contains(text) && !kept.contains(text) && !fixed.contains(text)) {
          return Optional.of(text + "/" + subnet.bits());
        }
        BigInteger following = candidate.add(BigInteger.ONE);
        candidate = isInside(following) ? following : first;
      }
      return Optional.empty();
    }

    /** Returns the part that people rarely choose addresses from: .128 to .223 of a /24. */
    private SubnetRange rarelyChosen() {
      BigInteger eighth = BigInteger.ONE.shiftLeft(subnet.width() - subnet.bits()).shiftRight(3);
      BigInteger middle = subnet.first().add(eighth.shiftLeft(2));
      return new SubnetRange(
          subnet, middle.max(first), subnet.last().subtract(eighth).min(last), kept);
    }

    private boolean isInside(BigInteger number) {
      return number.compareTo(first) >= 0 && number.compareTo(last) <= 0;
    }
  }

  private AddressPool() {}

  /**
   * @param fixed the fixed addresses of any network, which {@link #next} skips
   */
  static AddressPool of(Network network, Set<String> fixed) {
    AddressPool pool = new AddressPool();
    List<IPAMConfig> configs = network.object().getIpam().getConfigsList();
    for (IPAMConfig config : configs) {
      Subnet.parse(config.getSubnet()).ifPresent(subnet -> pool.add(subnet, config));
    }
    fixed.stream().filter(pool::covers).forEach(pool.fixed::add);
    if ((!pool.fixed.isEmpty() || hasStackSubnet(network))
        && !pool.parts.isEmpty()
        && pool.parts.getFirst().subnet().isIpv4()
        && configs.getFirst().getRange().isEmpty()) {
      // A later request may ask for another fixed address, most likely a low or a high one.
      pool.parts.addFirst(pool.parts.getFirst().rarelyChosen());
    }
    return pool;
  }

  /** A stack's file usually sets a subnet for its fixed addresses, and may be deployed in parts. */
  private static boolean hasStackSubnet(Network network) {
    NetworkSpec spec = network.object().getSpec();
    return spec.getIpam().getConfigsCount() > 0 && !StackLabel.of(spec.getAnnotations()).isEmpty();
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
    return rangeOf(address).isPresent();
  }

  /** Returns an address in CIDR notation, if it is in one of the network's subnets. */
  Optional<String> withPrefixLength(String address) {
    return rangeOf(address).map(range -> address + "/" + range.subnet.bits());
  }

  private Optional<SubnetRange> rangeOf(String address) {
    return parts.stream().filter(range -> range.subnet.find(address).isPresent()).findFirst();
  }

  /** Says why an address cannot be a fixed address. It may be outside the IP range. */
  Optional<String> unusable(String address) {
    SubnetRange range = rangeOf(address).orElse(null);
    if (range == null) {
      List<String> subnets = parts.stream().map(part -> part.subnet.text()).distinct().toList();
      return Optional.of("it is not in the subnet " + String.join(" or ", subnets));
    }
    if (range.kept.contains(address)) {
      return Optional.of("it is the gateway or an auxiliary address");
    }
    BigInteger number = range.subnet.find(address).orElseThrow();
    return number.compareTo(usableFirst(range.subnet, range.subnet)) < 0
            || number.compareTo(usableLast(range.subnet, range.subnet)) > 0
        ? Optional.of("it is the subnet's network or broadcast address")
        : Optional.empty();
  }

  /**
   * Returns the address {@code wanted} in CIDR notation if it is in one of the network's subnets
   * and is neither taken, reserved nor fixed.
   */
  Optional<String> find(String wanted, Addresses taken) {
    for (SubnetRange subnetRange : parts) {
      Optional<String> text = subnetRange.subnet.find(wanted).map(subnetRange.subnet::text);
      if (text.isPresent()) {
        boolean free =
            !taken.taken().contains(text.get())
                && !subnetRange.kept.contains(text.get())
                && !fixed.contains(text.get());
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
          subnetRange.subnet().isIpv4() == hasIpv4
              ? subnetRange.next(taken, fixed)
              : Optional.empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
