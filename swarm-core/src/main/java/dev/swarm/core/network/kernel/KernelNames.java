package dev.swarm.core.network.kernel;

/** The names of the network devices and nftables tables that the daemon creates. */
public final class KernelNames {
  /** The bridge of a network's namespace. */
  public static final String BRIDGE = "br0";

  /** The VXLAN device. */
  public static final String TUNNEL = "vxlan0";

  /** The name prefix of the bridge's end of a container's veth pair. */
  public static final String PORT_PREFIX = "swp";

  /**
   * The name prefix of the container's end of a veth pair, until the engine moves it into the
   * container.
   */
  public static final String PEER_PREFIX = "swc";

  /** The host's end of the veth pair to the ingress namespace. */
  public static final String HOST_UPLINK = "swing0";

  /** The ingress namespace's end of the veth pair to the host. */
  public static final String INNER_UPLINK = "up0";

  static final String LOOPBACK = "lo";

  /** The nftables table in every namespace. */
  public static final String TABLE = "swarm";

  /** The ip6 table, as a key of {@link Namespace#tables}. */
  public static final String IPV6_TABLE = "ip6 " + TABLE;

  /** The bridge table, as a key of {@link Namespace#tables}. */
  public static final String BRIDGE_TABLE = "bridge " + TABLE;

  /** The priority of rules that choose routes by a mark: before the main table. */
  public static final int RULE_PRIORITY = 101;

  private KernelNames() {}
}
