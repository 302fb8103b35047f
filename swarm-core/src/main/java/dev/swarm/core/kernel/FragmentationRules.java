package dev.swarm.core.kernel;

import dev.swarm.core.network.Ipv4Prefix;
import dev.swarm.core.network.MacAddress;
import java.util.List;

/**
 * Builds nftables rules that let containers with different MTUs share an overlay network.
 *
 * <p>A container keeps the MTU that it started with, although the host's MTU or the release may
 * change, and Docker Engine ignores the host's MTU. A bridge silently drops packets that are too
 * large for their receiver. The rules therefore readdress them to the bridge's own MAC address, so
 * that the kernel routes and fragments them. They miss packets to a VIP, which br_netfilter keeps
 * on the bridge.
 */
final class FragmentationRules {
  private static final NftTable.Hook HOOK = new NftTable.Hook("filter", "prerouting", -310);
  private static final int TCP_AND_IP_BYTES = 40;

  private FragmentationRules() {}

  /**
   * Returns an nftables bridge table that keeps packets within {@code mtu}.
   *
   * @param own the address and subnet of the bridge
   */
  static NftTable table(int mtu, Ipv4Prefix own) {
    MacAddress router = MacAddress.of(own.address());
    String route = " meta pkttype other ether daddr set " + router + " meta pkttype set host";
    NftTableBuilder table = new NftTableBuilder();
    table.chain(
        "oversized",
        HOOK,
        List.of(
            // The kernel only ever lowers this value.
            "tcp flags & syn == syn tcp option maxseg size set " + (mtu - TCP_AND_IP_BYTES),
            // Both ends agreed on a segment size. Longer packets are segmented later (GSO).
            "ip protocol tcp accept",
            // The bridge has no route to an address behind a container that acts as a gateway.
            "ip daddr != " + own.subnet() + " accept",
            // Clears the "don't fragment" flag. A kernel that forbids this tells the sender the
            // MTU.
            "ip length > " + mtu + " ip frag-off 0x4000 ip frag-off set 0",
            "ip length > " + mtu + route,
            // A datagram's small last fragment must follow the others, or reassembly fails.
            "ip frag-off & 0x3fff != 0" + route));
    return table.build();
  }
}
