package dev.swarm.core.network.kernel;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The nftables rules of encrypted overlay networks. One table is in the host's namespace and one in
 * each network's namespace. If either table is lost, no unencrypted traffic passes in either
 * direction.
 *
 * <p>Outgoing: the network's table sets a firewall mark on each frame. The VXLAN device uses the
 * mark in its route lookup, which selects the IPsec (xfrm) policy; the kernel then clears the mark.
 * A datagram sent directly by a host process or a container has no mark during its route lookup, so
 * it is never encrypted as overlay traffic.
 *
 * <p>Incoming: the host's table sets a special packet priority on each datagram that arrived
 * through IPsec (ESP). The network's table accepts only frames with that priority. A firewall mark
 * would not survive VXLAN decapsulation.
 */
public final class IpsecRules {
  public static final String TABLE = "swarm-ipsec";

  public static final String HOST_FAMILY = "inet";

  private static final String DECRYPTED = "5357:4d";

  private IpsecRules() {}

  /**
   * An nftables table's definition.
   *
   * @param script input for {@code nft -f} that creates the table or replaces its rules atomically
   */
  public record Table(String family, String script) {}

  /**
   * Returns the host's nftables table for the encrypted networks with these VXLAN IDs (at least
   * one).
   */
  public static Table host(int port, Collection<Integer> vxlanIds) {
    String vxlan = vxlan(port, vxlanIds);
    return table(
        HOST_FAMILY,
        // NAT between the nodes invalidates the UDP checksum inside ESP, which ESP's own integrity
        // check makes redundant. Zero means "no checksum", and is set before conntrack verifies it.
        chain(
            "prerouting",
            -300,
            List.of("meta nfproto ipv4 " + vxlan + "meta ipsec exists @th,48,16 set 0")),
        chain(
            "input",
            -300,
            List.of(
                vxlan + "meta ipsec missing counter drop",
                vxlan + "meta priority set " + DECRYPTED)),
        // Only a socket option (SO_MARK) brings the mark this far. Real datagrams get it back here,
        // so that they stay encrypted if a NAT rule causes another route lookup.
        chain(
            "output",
            -300,
            List.of(
                "udp dport " + port + " meta mark " + Ipsec.MARK + " counter drop",
                vxlan + "rt ipsec exists meta mark set " + Ipsec.MARK)),
        // After source NAT, which is the last step that can change the route.
        chain("postrouting", 300, List.of(vxlan + "rt ipsec missing counter drop")));
  }

  /**
   * Returns the table that replaces {@link #host} on a node that cannot encrypt. It keeps the
   * networks within the node, and needs no IPsec in the kernel.
   */
  public static Table isolatedHost(int port, Collection<Integer> vxlanIds) {
    List<String> drop = List.of(vxlan(port, vxlanIds) + "counter drop");
    return table(HOST_FAMILY, chain("input", -300, drop), chain("postrouting", 300, drop));
  }

  private static String vxlan(int port, Collection<Integer> vxlanIds) {
    String ids = vxlanIds.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return "udp dport " + port + " @th,96,24 { " + ids + " } ";
  }

  public static Table overlay() {
    String tunnel = "\"" + KernelNames.TUNNEL + "\" ";
    return table(
        "bridge",
        chain(
            "prerouting",
            -300,
            List.of(
                // The VXLAN device itself answers ARP requests for remote containers.
                "arp operation reply accept",
                "iifname " + tunnel + "meta priority != " + DECRYPTED + " counter drop")),
        chain("postrouting", 300, List.of("oifname " + tunnel + "meta mark set " + Ipsec.MARK)));
  }

  private static Table table(String family, String... chains) {
    String table = "table " + family + " " + TABLE;
    return new Table(
        family,
        "add "
            + table
            + "\nflush "
            + table
            + "\n"
            + table
            + " {\n"
            + String.join("", chains)
            + "}\n");
  }

  private static String chain(String hook, int priority, List<String> rules) {
    return "chain "
        + hook
        + " {\ntype filter hook "
        + hook
        + " priority "
        + priority
        + "; policy accept;\n"
        + String.join("\n", rules)
        + "\n}\n";
  }
}
