package dev.swarm.core.network.view;

import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses that replace a client's address if a task would send its replies into an overlay
 * network. An alias is the private address with its four highest bits set, so 10.0.2.7 becomes
 * 250.0.2.7, and each alias identifies one client.
 */
public final class ClientAliases {
  /** This range is reserved, so the internet does not route it. */
  public static final Ipv4Prefix RANGE = Ipv4Prefix.of("240.0.0.0/4");

  /** Replaces an address that has no alias. */
  public static final Ipv4 UNKNOWN = Ipv4.of("240.0.0.1");

  /** The daemon relays IPv6 clients to this address, and tasks see them as {@link #UNKNOWN}. */
  public static final Ipv4 RELAY_TARGET = Ipv4.of("127.0.66.6");

  /** The addresses that have aliases. */
  public static final List<Ipv4Prefix> PRIVATE_RANGES =
      Stream.of("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")
          .map(Ipv4Prefix::of)
          .toList();

  private ClientAliases() {}

  public static Ipv4 of(Ipv4 client) {
    return hasAliases(Ipv4Prefix.alone(client))
        ? new Ipv4(client.bits() | RANGE.address().bits())
        : UNKNOWN;
  }

  /** Returns the aliases of the private addresses in {@code range}. */
  public static List<Ipv4Prefix> of(Ipv4Prefix range) {
    return (hasAliases(range)
            ? Stream.of(range.subnet())
            : PRIVATE_RANGES.stream().filter(block -> range.contains(block.address())))
        .map(part -> new Ipv4Prefix(of(part.address()), part.length()))
        .toList();
  }

  /** Whether every address in {@code range} has an alias. */
  public static boolean hasAliases(Ipv4Prefix range) {
    return PRIVATE_RANGES.stream()
        .anyMatch(block -> block.length() <= range.length() && block.contains(range.address()));
  }
}
