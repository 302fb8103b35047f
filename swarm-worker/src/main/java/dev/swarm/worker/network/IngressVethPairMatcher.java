package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Link;
import dev.swarm.core.network.kernel.Namespace;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the veth pair between the host and the ingress namespace among the devices read from
 * the kernel.
 */
final class IngressVethPairMatcher {
  private IngressVethPairMatcher() {}

  /**
   * Finds the veth pair between the host and the ingress namespace, and marks both ends as uplinks
   * in the {@code read} builders.
   */
  static void match(
      SortedMap<String, NamespaceDevices> devices, SortedMap<String, Namespace.Builder> read) {
    NamespaceDevices.@Nullable VethIndexes outer =
        devices
            .getOrDefault(KernelState.HOST, NamespaceDevices.NONE)
            .vethPairs()
            .get(KernelNames.HOST_UPLINK);
    Namespace.Builder host = read.get(KernelState.HOST);
    if (outer == null || host == null) {
      return;
    }
    devices.forEach((name, there) -> {
      NamespaceDevices.VethIndexes inner = there.vethPairs().get(KernelNames.INNER_UPLINK);
      Namespace.Builder in = read.get(name);
      if (inner != null
          && in != null
          && inner.other() == outer.number()
          && outer.other() == inner.number()) {
        mark(host, KernelNames.HOST_UPLINK, new Link.Uplink(KernelNames.INNER_UPLINK, name));
        mark(
            in,
            KernelNames.INNER_UPLINK,
            new Link.Uplink(KernelNames.HOST_UPLINK, KernelState.HOST));
      }
    });
  }

  private static void mark(Namespace.Builder in, String name, Link.Uplink kind) {
    in.links.computeIfPresent(
        name,
        (key, link) ->
            new Link(kind, link.mtu(), link.mac(), link.master(), link.port(), link.up()));
  }
}
