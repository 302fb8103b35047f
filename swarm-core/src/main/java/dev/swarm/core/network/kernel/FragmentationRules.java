package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Namespace.MarkRule;
import dev.swarm.core.network.kernel.Namespace.Route;
import dev.swarm.core.network.kernel.Namespace.RouteKey;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds nftables rules that let containers with different MTUs share an overlay network.
 *
 * <p>A container keeps the MTU that it started with, although the host's MTU or the release may
 * change, and Docker Engine ignores the host's MTU. A bridge silently drops packets that are too
 * large for their receiver. The rules therefore readdress them to the bridge's own MAC address, so
 * that the kernel routes and fragments them.
 */
final class FragmentationRules {
  private static final NftTable.Hook HOOK = new NftTable.Hook("filter", "prerouting", -310);
  private static final int TCP_AND_IP_BYTES = 40;
  private static final MarkRule LOOPBACK_RULE = new MarkRule(1, 999);

  private FragmentationRules() {}

  /**
   * Adds nftables bridge rules that keep packets within {@code mtu}. They use {@linkplain
   * #addVipLoopbackRoute the detour} if the namespace already has one.
   *
   * @param own the address and subnet of the bridge
   */
  static void add(int mtu, Ipv4Prefix own, Namespace.Builder into) {
    MacAddress router = MacAddress.of(own.address());
    String route = " meta pkttype other ether daddr set " + router + " meta pkttype set host";
    List<String> rules =
        new ArrayList<>(
            List.of(
                // The kernel only ever lowers this value.
                "tcp flags & syn == syn tcp option maxseg size set " + (mtu - TCP_AND_IP_BYTES),
                // Both ends agreed on a segment size. Longer packets are segmented later (GSO).
                "ip protocol tcp accept",
                // The bridge has no route to an address behind a container that acts as a gateway.
                "ip daddr != " + own.subnet() + " accept",
                // Clears the "don't fragment" flag. A kernel that forbids this reports the MTU.
                "ip length > " + mtu + " ip frag-off 0x4000 ip frag-off set 0"));
    if (into.rules.contains(LOOPBACK_RULE)) {
      rules.add("ip length > " + mtu + " meta pkttype host meta mark set " + LOOPBACK_RULE.mark());
    }
    rules.add("ip length > " + mtu + route);
    // A datagram's small last fragment must follow the others, or reassembly fails.
    rules.add("ip frag-off & 0x3fff != 0" + route);
    NftTableBuilder table = new NftTableBuilder();
    table.chain("oversized", HOOK, rules);
    into.addToBridgeTable(table.build());
  }

  /**
   * Routes oversized packets to a VIP through the loopback device. After NAT, br_netfilter would
   * bridge them unfragmented if their route led straight back to the bridge.
   */
  static void addVipLoopbackRoute(Ipv4 own, NftTableBuilder table, Namespace.Builder into) {
    into.rules.add(LOOPBACK_RULE);
    into.routes.put(
        RouteKey.defaultRoute(LOOPBACK_RULE.table()),
        new Route(Ipv4.of("127.0.0.1"), KernelNames.LOOPBACK));
    // A looped-back packet keeps its route unless NAT changes its destination. The rule therefore
    // overwrites the task's address, which NAT then restores.
    String looped =
        "meta mark " + LOOPBACK_RULE.mark() + " iifname \"" + KernelNames.LOOPBACK + "\"";
    table.chain(
        "detour", NftTableBuilder.MANGLE, List.of(looped + " meta mark set 0 ip daddr set " + own));
  }
}
