package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.KernelCommand.AddAddress;
import dev.swarm.core.network.kernel.KernelCommand.AddRule;
import dev.swarm.core.network.kernel.KernelCommand.DeleteAddress;
import dev.swarm.core.network.kernel.KernelCommand.DeleteBridgeRow;
import dev.swarm.core.network.kernel.KernelCommand.DeleteLink;
import dev.swarm.core.network.kernel.KernelCommand.DeleteNeighbour;
import dev.swarm.core.network.kernel.KernelCommand.DeleteRoute;
import dev.swarm.core.network.kernel.KernelCommand.DeleteRule;
import dev.swarm.core.network.kernel.KernelCommand.DeleteTunnelRow;
import dev.swarm.core.network.kernel.KernelCommand.PutBridgeRow;
import dev.swarm.core.network.kernel.KernelCommand.PutNeighbour;
import dev.swarm.core.network.kernel.KernelCommand.PutRoute;
import dev.swarm.core.network.kernel.KernelCommand.PutSetting;
import dev.swarm.core.network.kernel.KernelCommand.PutTunnelRow;
import dev.swarm.core.network.kernel.KernelCommand.SetLink;
import dev.swarm.core.network.kernel.KernelCommand.SetPort;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Computes the commands that update one network namespace, after all its devices have been created.
 */
record NamespaceUpdatePlanner(
    String name, Namespace have, Namespace want, Consumer<KernelCommand> into) {

  void settings() {
    SortedMapDiffer.missing(
        have.settings(),
        want.settings(),
        (key, value) -> into.accept(new PutSetting(name, key, value)));
  }

  /**
   * Emits the commands that add or update addresses, routes, ARP and forwarding entries, and device
   * settings. They must precede the nftables changes.
   */
  void additions() {
    want.links().forEach(this::link);
    SortedMapDiffer.only(
        want.addresses(), have.addresses(), one -> into.accept(new AddAddress(name, one)));
    SortedMapDiffer.missing(
        have.routes(), want.routes(), (key, route) -> into.accept(new PutRoute(name, key, route)));
    SortedMapDiffer.only(want.rules(), have.rules(), one -> into.accept(new AddRule(name, one)));
    SortedMapDiffer.missing(
        kept().neighbours(),
        want.neighbours(),
        (who, mac) -> into.accept(new PutNeighbour(name, who, mac)));
    want.links().forEach(this::port);
    SortedMapDiffer.missing(
        have.tunnel(),
        want.tunnel(),
        (mac, node) -> into.accept(new PutTunnelRow(name, mac, node)));
    SortedMapDiffer.missing(
        have.bridge(),
        want.bridge(),
        (mac, port) -> into.accept(new PutBridgeRow(name, mac, port)));
  }

  private void link(String link, Link as) {
    Link now = have.links().get(link);
    if (now == null) {
      return;
    }
    if (isRenamed(now, as)
        || now.mtu() != as.mtu()
        || now.up() != as.up()
        || !now.master().equals(as.master())) {
      into.accept(new SetLink(name, link, now, as));
      if (as.kind() instanceof Link.Vxlan) {
        restoreBridgeMtu(as);
      }
    }
  }

  /**
   * Sets the bridge's MTU again after a change to the VXLAN device, which is the last port by name.
   * A bridge takes on its ports' MTU until its own has been changed once.
   */
  private void restoreBridgeMtu(Link port) {
    Link as = want.links().get(port.master());
    if (as != null) {
      Link raised = new Link(as.kind(), port.mtu(), as.mac(), as.master(), as.port(), as.up());
      into.accept(new SetLink(name, port.master(), raised, as));
    }
  }

  private void port(String link, Link as) {
    Link now = have.links().get(link);
    if (now == null) {
      return;
    }
    // A device that joins a bridge starts with the default port flags.
    Link.Port port = now.master().equals(as.master()) ? now.port() : Link.Port.NONE;
    if (!port.equals(as.port())) {
      into.accept(new SetPort(name, link, as.port()));
    }
  }

  private static boolean isRenamed(Link now, Link as) {
    return as.mac().isPresent() && !as.mac().equals(now.mac());
  }

  /**
   * Returns the current state without the ARP entries that the kernel flushes when a device's MAC
   * address changes.
   */
  private Namespace kept() {
    Set<String> links = new TreeSet<>();
    want.links()
        .forEach((link, as) -> {
          Link now = have.links().get(link);
          if (now != null && isRenamed(now, as)) {
            links.add(link);
          }
        });
    return have.withoutNeighbours(links);
  }

  /** Emits the nftables changes, which are applied atomically. */
  void rules() {
    NftUpdatePlanner.between(name, have.tables(), want.tables(), into);
  }

  /**
   * Emits the commands that delete unwanted devices, addresses, routes, and ARP and forwarding
   * entries. They must follow the nftables changes.
   */
  void removals() {
    SortedMapDiffer.surplus(
        have.bridge(),
        want.bridge(),
        (mac, port) -> into.accept(new DeleteBridgeRow(name, mac, port)));
    SortedMapDiffer.surplus(
        have.tunnel(),
        want.tunnel(),
        (mac, node) -> into.accept(new DeleteTunnelRow(name, mac, node)));
    SortedMapDiffer.surplus(
        kept().neighbours(),
        want.neighbours(),
        (who, address) -> into.accept(new DeleteNeighbour(name, who)));
    SortedMapDiffer.only(have.rules(), want.rules(), one -> into.accept(new DeleteRule(name, one)));
    SortedMapDiffer.surplus(
        have.routes(), want.routes(), (key, route) -> into.accept(new DeleteRoute(name, key)));
    SortedMapDiffer.only(
        have.addresses(), want.addresses(), one -> into.accept(new DeleteAddress(name, one)));
    SortedMapDiffer.surplus(
        have.links(), want.links(), (link, _) -> into.accept(new DeleteLink(name, link)));
  }
}
