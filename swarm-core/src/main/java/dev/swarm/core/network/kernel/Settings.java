package dev.swarm.core.network.kernel;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The sysctl settings that overlay networks need. */
public final class Settings {
  /** Whether netfilter sees bridged packets. Exists only while br_netfilter is loaded. */
  public static final String FILTER_BRIDGES = "net.bridge.bridge-nf-call-iptables";

  private static final String FORWARD = "net.ipv4.ip_forward";

  // A half-closed connection may be idle for long. Its conntrack entry would expire after a minute
  // or two by default, and later packets would lose their NAT.
  private static final String HALF_CLOSED = "3600";

  private static final Map<String, String> NETWORK =
      Map.ofEntries(
          Map.entry(FORWARD, "1"),
          Map.entry("net.ipv4.conf.all.rp_filter", "0"),
          Map.entry("net.ipv4.conf.default.rp_filter", "0"),
          Map.entry("net.ipv4.conf.all.send_redirects", "0"),
          Map.entry("net.ipv4.conf.default.send_redirects", "0"),
          // Oversized packets to a VIP arrive on the loopback device: see FragmentationRules.
          Map.entry("net.ipv4.conf.lo.rp_filter", "0"),
          Map.entry("net.ipv4.conf.lo.accept_local", "1"),
          // Keeps the routes when the node's address changes.
          Map.entry("net.ipv4.conf.all.promote_secondaries", "1"),
          Map.entry("net.ipv6.conf.all.disable_ipv6", "1"),
          Map.entry("net.ipv6.conf.default.disable_ipv6", "1"),
          Map.entry("net.netfilter.nf_conntrack_tcp_timeout_close_wait", HALF_CLOSED),
          Map.entry("net.netfilter.nf_conntrack_tcp_timeout_fin_wait", HALF_CLOSED),
          Map.entry(FILTER_BRIDGES, "1"));

  private Settings() {}

  /**
   * Returns the names of the sysctls to set in an overlay network's namespace. A kernel may lack
   * some of them.
   */
  public static List<String> asked() {
    return NETWORK.keySet().stream().sorted().toList();
  }

  /** Returns the sysctl names to read in the host's namespace or in an overlay namespace. */
  public static List<String> read(boolean host) {
    return host ? List.copyOf(host().keySet()) : asked();
  }

  static SortedMap<String, String> network(Set<String> known, boolean filterBridges) {
    SortedMap<String, String> settings = new TreeMap<>(NETWORK);
    settings.put(FILTER_BRIDGES, filterBridges ? "1" : "0");
    settings.keySet().retainAll(known);
    return settings;
  }

  static SortedMap<String, String> host() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(FORWARD, "1");
    // Clients on the node itself come from 127.0.0.1.
    settings.put("net.ipv4.conf." + KernelNames.HOST_UPLINK + ".route_localnet", "1");
    settings.put("net.ipv4.conf." + KernelNames.HOST_UPLINK + ".rp_filter", "0");
    return settings;
  }
}
