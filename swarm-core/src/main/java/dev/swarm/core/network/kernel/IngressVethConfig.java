package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;

/** The addresses and MTU of the veth pair between the host and the ingress namespace. */
final class IngressVethConfig {
  static final Ipv4 HOST_ADDRESS = Ipv4.of("169.254.66.1");
  static final Ipv4 INNER_ADDRESS = Ipv4.of("169.254.66.2");
  static final int MTU = 1500;

  private static final int LENGTH = 30;

  private IngressVethConfig() {}

  static Ipv4Prefix prefix(Ipv4 address) {
    return new Ipv4Prefix(address, LENGTH);
  }
}
