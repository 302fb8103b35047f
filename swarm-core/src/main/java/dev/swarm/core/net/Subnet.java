package dev.swarm.core.net;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * An IPv4 or IPv6 subnet (CIDR block).
 *
 * @param text as the user wrote it
 * @param address the prefix bits, as a number
 * @param bits the prefix length
 * @param width of an address: 32 or 128 bits
 */
public record Subnet(String text, BigInteger address, int bits, int width) {

  /** Reads {@code 10.1.0.0/24} or {@code fd00::/64}; bits beyond the prefix are ignored. */
  public static Optional<Subnet> parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0 || !text.substring(slash + 1).matches("\\d{1,3}")) {
      return Optional.empty();
    }
    int bits = Integer.parseInt(text.substring(slash + 1));
    return address(text.substring(0, slash))
        .filter(address -> bits <= width(address))
        .map(a -> new Subnet(text, number(a).shiftRight(width(a) - bits), bits, width(a)));
  }

  /** Returns the single-address subnet for {@code text}, if it is an IP address. */
  public static Optional<Subnet> single(String text) {
    return address(text).map(a -> new Subnet(text, number(a), width(a), width(a)));
  }

  /** Returns an address or a subnet in the strict CIDR notation that other programs read. */
  public static Optional<String> normalize(String text) {
    return parse(text)
        .or(() -> single(text))
        .map(subnet -> subnet.text(subnet.first()) + "/" + subnet.bits);
  }

  /** Parses a complete IP literal. Returns empty for a host name or an address with a zone. */
  public static Optional<InetAddress> address(String text) {
    // Java would read 10.1 as 10.0.0.1, which users do not intend.
    boolean full = text.indexOf(':') >= 0 || text.chars().filter(c -> c == '.').count() == 3;
    return full && text.indexOf('%') < 0 ? IpLiteral.parse(text) : Optional.empty();
  }

  private static int width(InetAddress address) {
    return address.getAddress().length * Byte.SIZE;
  }

  private static BigInteger number(InetAddress address) {
    return new BigInteger(1, address.getAddress());
  }

  public boolean contains(InetAddress other) {
    return width(other) == width && number(other).shiftRight(width - bits).equals(address);
  }

  public boolean contains(Subnet other) {
    return other.width == width
        && other.bits >= bits
        && other.address.shiftRight(other.bits - bits).equals(address);
  }

  public boolean overlaps(Subnet other) {
    return contains(other) || other.contains(this);
  }

  /** Returns the CIDR notation with the host bits cleared. */
  public String prefix() {
    boolean lowest = find(text.split("/", 2)[0]).equals(Optional.of(first()));
    return lowest ? text : text(first()) + "/" + bits;
  }

  public BigInteger first() {
    return address.shiftLeft(width - bits);
  }

  public BigInteger last() {
    return address.add(BigInteger.ONE).shiftLeft(width - bits).subtract(BigInteger.ONE);
  }

  /** Formats a number as an address of this subnet's family. */
  public String text(BigInteger number) {
    byte[] signed = number.toByteArray();
    byte[] bytes = new byte[width / Byte.SIZE];
    int length = Math.min(signed.length, bytes.length);
    System.arraycopy(signed, signed.length - length, bytes, bytes.length - length, length);
    try {
      return InetAddress.getByAddress(bytes).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address must have 4 or 16 bytes", e);
    }
  }

  /** Returns the address {@code text} as a number, if it is in this subnet. */
  public Optional<BigInteger> find(String text) {
    return address(text).filter(this::contains).map(Subnet::number);
  }

  public boolean isIpv4() {
    return width == 32;
  }

  @Override
  public String toString() {
    return text;
  }
}
