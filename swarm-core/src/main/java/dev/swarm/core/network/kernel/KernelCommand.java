package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Namespace.LinkAddress;
import dev.swarm.core.network.kernel.Namespace.MarkRule;
import dev.swarm.core.network.kernel.Namespace.Neighbour;
import dev.swarm.core.network.kernel.Namespace.Route;
import dev.swarm.core.network.kernel.Namespace.RouteKey;
import dev.swarm.core.network.kernel.NftTable.NftChain;
import dev.swarm.core.network.kernel.NftTable.NftSet;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;

/** A single change to the kernel's network configuration. */
public sealed interface KernelCommand {
  String namespace();

  record AddNamespace(String namespace) implements KernelCommand {}

  /** Deletes a namespace with all its contents. */
  record DeleteNamespace(String namespace) implements KernelCommand {}

  record PutSetting(String namespace, String key, String value) implements KernelCommand {}

  /**
   * Creates a device that is down and has no bridge. An {@link Link.Uplink} is created with its
   * peer.
   */
  record AddLink(String namespace, String name, Link link) implements KernelCommand {}

  /** Sets an existing device's MTU, MAC address, bridge and up state. */
  record SetLink(String namespace, String name, Link before, Link link) implements KernelCommand {}

  record SetPort(String namespace, String name, Link.Port port) implements KernelCommand {}

  record DeleteLink(String namespace, String name) implements KernelCommand {}

  record AddAddress(String namespace, LinkAddress address) implements KernelCommand {}

  record DeleteAddress(String namespace, LinkAddress address) implements KernelCommand {}

  record PutNeighbour(String namespace, Neighbour neighbour, MacAddress mac)
      implements KernelCommand {}

  record DeleteNeighbour(String namespace, Neighbour neighbour) implements KernelCommand {}

  record PutRoute(String namespace, RouteKey key, Route route) implements KernelCommand {}

  record DeleteRoute(String namespace, RouteKey key) implements KernelCommand {}

  record AddRule(String namespace, MarkRule rule) implements KernelCommand {}

  record DeleteRule(String namespace, MarkRule rule) implements KernelCommand {}

  record PutBridgeRow(String namespace, MacAddress mac, String port) implements KernelCommand {}

  record DeleteBridgeRow(String namespace, MacAddress mac, String port) implements KernelCommand {}

  record PutTunnelRow(String namespace, MacAddress mac, IpAddress node) implements KernelCommand {}

  record DeleteTunnelRow(String namespace, MacAddress mac, IpAddress node)
      implements KernelCommand {}

  /** A deletion of conntrack entries. */
  sealed interface Conntrack extends KernelCommand {}

  /**
   * Deletes the conntrack entries of UDP flows and unanswered TCP connections that were balanced to
   * this backend.
   */
  record ForgetFlows(String namespace, Ipv4 backend) implements Conntrack {}

  /** Deletes the conntrack entries of established TCP connections from and to a task. */
  record DeleteEstablishedFlows(String namespace, Ipv4 task) implements Conntrack {}

  /** Deletes the conntrack entries of UDP flows that reached a local address without DNAT. */
  record DeleteUntranslatedFlows(String namespace, Ipv4 local) implements Conntrack {}

  /**
   * Deletes conntrack entries by running {@code conntrack}, which also covers IPv6.
   *
   * @param filter arguments of {@code conntrack -D}, separated by single spaces
   */
  record DeleteFlows(String namespace, String filter) implements Conntrack {}

  /** An nftables command. Consecutive ones in a namespace are applied atomically. */
  sealed interface Nft extends KernelCommand {
    String table();
  }

  record AddTable(String namespace, String table) implements Nft {}

  record DeleteTable(String namespace, String table) implements Nft {}

  /** Creates an empty set or map. */
  record AddSet(String namespace, String table, String set, NftSet declared) implements Nft {}

  /** Creates an empty chain. */
  record AddChain(String namespace, String table, String chain, NftChain declared) implements Nft {}

  record FlushChain(String namespace, String table, String chain) implements Nft {}

  record DeleteChain(String namespace, String table, String chain) implements Nft {}

  record AddRuleTo(String namespace, String table, String chain, String rule) implements Nft {}

  record AddBalancingRule(String namespace, String table, String chain, BalancingRule rule)
      implements Nft {}

  /** Adds an element to a map, or to a set if {@code value} is empty. */
  record AddElement(String namespace, String table, String set, String key, String value)
      implements Nft {}

  record DeleteElement(String namespace, String table, String set, String key) implements Nft {}
}
