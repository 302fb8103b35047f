package dev.swarm.core.network.view;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An IPv4 address.
 *
 * @param bits the four bytes, big-endian
 */
public record Ipv4(int bits) implements IpAddress, Comparable<Ipv4> {
  private static final int BYTES = 4;

  /** Reads {@code 10.0.1.5}: four decimal numbers and nothing else. */
  public static Optional<Ipv4> parse(String text) {
    int bits = 0;
    int at = 0;
    for (int part = 0; part < BYTES; part++) {
      int end = part == BYTES - 1 ? text.length() : text.indexOf('.', at);
      int value = end < 0 ? -1 : number(text, at, end);
      if (value < 0) {
        return Optional.empty();
      }
      bits = (bits << Byte.SIZE) | value;
      at = end + 1;
    }
    return Optional.of(new Ipv4(bits));
  }

  /** Parses an address, and throws if it is invalid. */
  public static Ipv4 of(String text) {
    return parse(text)
        .orElseThrow(() -> new IllegalArgumentException("not an IPv4 address: " + text));
  }

  /** Parses an octet; returns -1 unless it is a decimal from 0 to 255. */
  private static int number(String text, int from, int to) {
    if (to <= from || to - from > 3 || (to - from > 1 && text.charAt(from) == '0')) {
      return -1;
    }
    int value = 0;
    for (int i = from; i < to; i++) {
      char digit = text.charAt(i);
      if (digit < '0' || digit > '9') {
        return -1;
      }
      value = value * 10 + digit - '0';
    }
    return value < 256 ? value : -1;
  }

  /**
   * Whether other machines can send to this address: false for 0.0.0.0/8, loopback, multicast and
   * 240.0.0.0/4.
   */
  @Override
  public boolean isHost() {
    int first = part(0);
    return first != 0 && first != 127 && first < 224;
  }

  @Override
  public byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putInt(bits).array();
  }

  private int part(int index) {
    return (bits >>> ((BYTES - 1 - index) * Byte.SIZE)) & 0xff;
  }

  @Override
  public int compareTo(Ipv4 other) {
    return Integer.compareUnsigned(bits, other.bits);
  }

  @Override
  public int hashCode() {
    return bits;
  }

  /** A record's generated method is many times slower without the optimizing compiler. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Ipv4 address && address.bits == bits;
  }

  @Override
  public String toString() {
    return part(0) + "." + part(1) + "." + part(2) + "." + part(3);
  }
}
