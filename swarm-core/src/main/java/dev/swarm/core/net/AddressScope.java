package dev.swarm.core.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/** Tells the IP addresses of the Internet from those of private networks. */
public final class AddressScope {
  private AddressScope() {}

  /** Whether this is an IP address that is not {@linkplain #isPrivate private}. */
  public static boolean isPublic(String ip) {
    return parse(ip).filter(address -> !isInPrivateRange(address)).isPresent();
  }

  /**
   * Whether this is a loopback, link-local or private address. The shared range 100.64.0.0/10,
   * which Tailscale uses, is private too.
   */
  public static boolean isPrivate(String ip) {
    return parse(ip).filter(AddressScope::isInPrivateRange).isPresent();
  }

  /** Java appends the interface to an IPv6 address of any scope. */
  private static Optional<InetAddress> parse(String ip) {
    int zone = ip.indexOf('%');
    return Subnet.address(zone < 0 ? ip : ip.substring(0, zone));
  }

  private static boolean isInPrivateRange(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean sharedOrUniqueLocal =
        address instanceof Inet4Address
            ? bytes[0] == 100 && (bytes[1] & 0xc0) == 64
            : (bytes[0] & 0xfe) == 0xfc;
    return sharedOrUniqueLocal
        || address.isSiteLocalAddress()
        || address.isLinkLocalAddress()
        || address.isLoopbackAddress()
        || address.isAnyLocalAddress();
  }
}
