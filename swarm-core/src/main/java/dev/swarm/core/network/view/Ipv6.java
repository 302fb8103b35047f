package dev.swarm.core.network.view;

import java.nio.ByteBuffer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An IPv6 address.
 *
 * @param high the first eight bytes
 * @param low the last eight bytes
 */
public record Ipv6(long high, long low) implements IpAddress, Comparable<Ipv6> {
  static final int BYTES = 16;
  private static final int GROUPS = 8;

  @Override
  public byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
  }

  /**
   * Whether other machines can send to this address: false for ::/64 (which includes loopback),
   * link-local and multicast.
   */
  @Override
  public boolean isHost() {
    return high != 0 && (group(0) & 0xffc0) != 0xfe80 && (group(0) & 0xff00) != 0xff00;
  }

  private int group(int index) {
    long half = index < GROUPS / 2 ? high : low;
    return (int) (half >>> (Short.SIZE * (3 - index % 4))) & 0xffff;
  }

  @Override
  public int compareTo(Ipv6 other) {
    int order = Long.compareUnsigned(high, other.high);
    return order != 0 ? order : Long.compareUnsigned(low, other.low);
  }

  /** The RFC 5952 form: "::" replaces the first longest run of two or more zero groups. */
  @Override
  public String toString() {
    int longestEnd = 0;
    int longest = 0;
    int run = 0;
    for (int i = 0; i < GROUPS; i++) {
      run = group(i) == 0 ? run + 1 : 0;
      if (run > longest) {
        longest = run;
        longestEnd = i + 1;
      }
    }
    return longest < 2
        ? groups(0, GROUPS)
        : groups(0, longestEnd - longest) + "::" + groups(longestEnd, GROUPS);
  }

  private String groups(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(index -> Integer.toHexString(group(index)))
        .collect(Collectors.joining(":"));
  }
}
