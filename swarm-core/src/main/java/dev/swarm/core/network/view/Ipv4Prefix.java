package dev.swarm.core.network.view;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IPv4 address or subnet in CIDR notation, such as {@code 10.0.1.5/24}.
 *
 * @param length the prefix length in bits
 */
public record Ipv4Prefix(Ipv4 address, int length) implements Comparable<Ipv4Prefix> {
  private static final Pattern LENGTH = Pattern.compile("\\d|[12]\\d|3[0-2]");

  public Ipv4Prefix {
    if (length < 0 || length > Integer.SIZE) {
      throw new IllegalArgumentException("invalid prefix length: " + length);
    }
  }

  /** Parses CIDR notation. An address without a length becomes a /32. */
  public static Optional<Ipv4Prefix> parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      return Ipv4.parse(text).map(Ipv4Prefix::alone);
    }
    String length = text.substring(slash + 1);
    if (!LENGTH.matcher(length).matches()) {
      return Optional.empty();
    }
    return Ipv4.parse(text.substring(0, slash))
        .map(address -> new Ipv4Prefix(address, Integer.parseInt(length)));
  }

  /** Parses CIDR notation, and throws if it is invalid. */
  public static Ipv4Prefix of(String text) {
    return parse(text).orElseThrow(() -> new IllegalArgumentException("not a prefix: " + text));
  }

  /** Returns the /32 prefix of an address. */
  public static Ipv4Prefix alone(Ipv4 address) {
    return new Ipv4Prefix(address, Integer.SIZE);
  }

  private int mask() {
    return length == 0 ? 0 : -1 << (Integer.SIZE - length);
  }

  /** The subnet, with the bits of the host cleared. */
  public Ipv4Prefix subnet() {
    return new Ipv4Prefix(new Ipv4(address.bits() & mask()), length);
  }

  public boolean contains(Ipv4 other) {
    return (other.bits() & mask()) == (address.bits() & mask());
  }

  /** Returns the host bits of {@code other}: its offset in the subnet. */
  public int offset(Ipv4 other) {
    return other.bits() & ~mask();
  }

  @Override
  public int compareTo(Ipv4Prefix other) {
    int order = address.compareTo(other.address);
    return order != 0 ? order : Integer.compare(length, other.length);
  }

  @Override
  public String toString() {
    return address + "/" + length;
  }
}
