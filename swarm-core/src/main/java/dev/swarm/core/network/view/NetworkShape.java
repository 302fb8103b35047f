package dev.swarm.core.network.view;

import java.util.List;
import java.util.OptionalInt;

/**
 * The configuration of an overlay network, without its endpoints.
 *
 * @param id the network's ID in the swarm
 * @param subnets at least one
 * @param vxlan the VXLAN ID
 * @param mtu the MTU that the user requested, in bytes
 * @param ingress whether it carries routing mesh traffic
 * @param internal whether it has no external connectivity
 * @param encrypted whether traffic between nodes is encrypted with IPsec
 */
public record NetworkShape(
    String id,
    String name,
    List<Ipv4Prefix> subnets,
    int vxlan,
    OptionalInt mtu,
    boolean ingress,
    boolean internal,
    boolean encrypted) {
  public NetworkShape {
    subnets = List.copyOf(subnets);
  }

  /** Creates the configuration of an unencrypted network. */
  public NetworkShape(
      String id,
      String name,
      List<Ipv4Prefix> subnets,
      int vxlan,
      OptionalInt mtu,
      boolean ingress,
      boolean internal) {
    this(id, name, subnets, vxlan, mtu, ingress, internal, false);
  }

  /** Returns the address with its subnet's prefix length, or as a /32 if no subnet contains it. */
  public Ipv4Prefix withLength(Ipv4 address) {
    for (Ipv4Prefix subnet : subnets) {
      if (subnet.contains(address)) {
        return new Ipv4Prefix(address, subnet.length());
      }
    }
    return Ipv4Prefix.alone(address);
  }
}
