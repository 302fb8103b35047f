package dev.swarm.compose.project;

import dev.swarm.compose.file.BridgeOptions;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.FixedAddress;

/** Rewrites a project's bridge networks, and the services' addresses on them, for a swarm. */
final class OverlayNetworks {
  private static final String ADDRESS = "ipv4_address";

  private OverlayNetworks() {}

  /** Rewrites an entry of the top-level {@code networks}. */
  static Mapping translate(Mapping given) {
    Mapping network = withIpv4(given);
    if (network.text("driver").orElse("").equals("overlay")) {
      return network;
    }
    return network
        .without("driver")
        .edit(
            "driver_opts", options -> options.retain(key -> !key.startsWith(BridgeOptions.PREFIX)));
  }

  /**
   * Docker adds an IPv4 subnet to a network that lists only IPv6 subnets. A swarm does so only if
   * the network lists none.
   */
  private static Mapping withIpv4(Mapping network) {
    Mapping ipam = network.child("ipam");
    boolean onlyIpv6 =
        !ipam.items("config").isEmpty()
            && ipam.mappings("config").stream()
                .allMatch(config -> config.text("subnet").orElse("").contains(":"));
    return onlyIpv6 ? network.with("ipam", ipam.without("config")) : network;
  }

  /** Converts each {@code ipv4_address} of a service to the option of its attachment. */
  static Mapping withFixedAddresses(Mapping service) {
    return ComposePathResolver.each(service, "networks", OverlayNetworks::withFixedAddress);
  }

  private static Mapping withFixedAddress(Mapping attachment) {
    String address = attachment.text(ADDRESS).orElse("");
    if (address.isEmpty()) {
      return attachment;
    }
    if (!FixedAddress.isValid(address)) {
      throw attachment.at(ADDRESS).error("must be an IPv4 address, such as 172.20.0.10");
    }
    return attachment.edit("driver_opts", options -> options.with(FixedAddress.OPTION, address));
  }
}
