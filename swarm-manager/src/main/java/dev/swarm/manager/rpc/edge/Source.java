package dev.swarm.manager.rpc.edge;

import dev.swarm.core.net.IpLiteral;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;

/**
 * Maps a client address to its rate-limit key: the IPv4 address, or the IPv6 /64, since one host
 * controls a whole /64.
 */
public final class Source {
  private static final int SUBNET_BYTES = 8;

  private Source() {}

  /** Returns the rate-limit key of an IP address; other text is returned unchanged. */
  public static String of(String address) {
    if (address.indexOf(':') < 0) {
      return address;
    }
    return IpLiteral.parse(address).map(Source::of).orElse(address);
  }

  static String of(InetAddress address) {
    if (!(address instanceof Inet6Address six)) {
      return address.getHostAddress();
    }
    byte[] subnet = Arrays.copyOf(six.getAddress(), SUBNET_BYTES);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < SUBNET_BYTES; i += 2) {
      text.append(Integer.toHexString(((subnet[i] & 0xff) << 8) | (subnet[i + 1] & 0xff)))
          .append(':');
    }
    return text.append(":/64").toString();
  }
}
