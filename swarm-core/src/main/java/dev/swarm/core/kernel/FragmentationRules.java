package dev.swarm.core.kernel;

import dev.swarm.core.network.MacAddress;
import java.util.List;

/**
 * Builds nftables rules that fragment the packets of containers whose MTU is too large for their
 * overlay network.
 *
 * <p>Earlier releases used a network's MTU option as the containers' MTU, without subtracting the
 * VXLAN headers. Such containers survive an upgrade, on this node or on others. A bridge silently
 * drops their full-size packets, so the rules readdress them to the bridge's own MAC address. The
 * kernel then routes and fragments them.
 */
final class FragmentationRules {
  private static final NftTable.Hook HOOK = new NftTable.Hook("filter", "prerouting", -310);

  private FragmentationRules() {}

  /**
   * Returns an nftables bridge table that makes the kernel route and fragment packets larger than
   * {@code mtu}, up to {@code oldMtu}.
   *
   * @param oldMtu the MTU of containers that an earlier release started
   * @param router the MAC address of the bridge
   */
  static NftTable table(int mtu, int oldMtu, MacAddress router) {
    // Longer packets are GSO packets, which the kernel segments later.
    String oversized = "ip length " + (mtu + 1) + "-" + oldMtu;
    NftTableBuilder table = new NftTableBuilder();
    table.chain(
        "oversized",
        HOOK,
        List.of(
            // Clears the "don't fragment" flag.
            oversized + " ip frag-off 0x4000 ip frag-off set 0",
            oversized
                + " meta pkttype other ether daddr set "
                + router
                + " meta pkttype set host"));
    return table.build();
  }
}
