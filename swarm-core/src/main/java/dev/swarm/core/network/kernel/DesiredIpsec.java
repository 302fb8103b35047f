package dev.swarm.core.network.kernel;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.kernel.XfrmState.Association;
import dev.swarm.core.network.kernel.XfrmState.Policy;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The desired IPsec configuration of a node. All encrypted networks between two nodes share one set
 * of security associations and one policy.
 *
 * @param vxlanIds of the node's encrypted networks
 * @param namespaces of those networks
 * @param peers the advertised addresses of the other nodes on those networks
 * @param advertised the address to which the peers send
 * @param local the address of the node's interface, which differs from the advertised behind NAT
 * @param port the UDP port of VXLAN
 * @param keys empty until a manager has sent them
 */
public record DesiredIpsec(
    SortedSet<Integer> vxlanIds,
    SortedSet<String> namespaces,
    Set<IpAddress> peers,
    IpAddress advertised,
    IpAddress local,
    int port,
    Optional<IpsecKeys> keys) {
  private static final int FNV_OFFSET_BASIS = 0x811c9dc5;
  private static final int FNV_PRIME = 0x01000193;
  private static final int IPV6_BYTES = 16;

  public static DesiredIpsec of(NetworkView view, NodeFacts facts, Optional<IpsecKeys> keys) {
    SortedSet<Integer> vxlanIds = new TreeSet<>();
    SortedSet<String> namespaces = new TreeSet<>();
    Set<IpAddress> peers = new HashSet<>();
    for (NetworkState network : view.networks().values()) {
      if (network.shape().encrypted()) {
        vxlanIds.add(network.shape().vxlan());
        namespaces.add(facts.namespaceOf(network.shape().id()));
        network.nodes().stream()
            .filter(NetworkNode::isReachable)
            .map(NetworkNode::tunnelEndpoint)
            .filter(peer -> peer.sameFamily(facts.dataPath()) && !peer.equals(facts.dataPath()))
            .forEach(peers::add);
      }
    }
    return new DesiredIpsec(
        vxlanIds,
        namespaces,
        peers,
        facts.dataPath(),
        facts.localAddress(),
        facts.vxlanPort(),
        keys);
  }

  public boolean isEmpty() {
    return vxlanIds.isEmpty();
  }

  /**
   * Returns the host namespace's nftables rules for encrypted VXLAN traffic; empty if the node has
   * no encrypted network.
   */
  public Optional<IpsecRules.Table> hostTable() {
    return isEmpty() ? Optional.empty() : Optional.of(IpsecRules.host(port, vxlanIds));
  }

  /**
   * A change to the kernel's IPsec databases.
   *
   * @param commands input for {@code ip -batch}, which contains keys; empty if nothing changes
   * @param result the state after the commands
   */
  public record Change(String commands, XfrmState result) {
    @Override
    public String toString() {
      return XfrmCommands.redact(commands);
    }
  }

  /**
   * Returns the commands that turn the kernel's IPsec state {@code have} into this configuration.
   * If no manager has sent keys yet, existing associations and policies remain, so traffic
   * continues after a daemon restart.
   */
  public Change from(XfrmState have) {
    Set<String> blocked =
        isEmpty() ? Set.of() : Set.of(local instanceof Ipv4 ? "0.0.0.0/0" : "::/0");
    Map<Association, ByteString> secrets = new HashMap<>();
    Set<Policy> policies = new HashSet<>();
    if (keys.isPresent()) {
      IpsecKeys.Key primary = keys.get().primary();
      for (IpAddress peer : peers) {
        for (IpsecKeys.Key key : keys.get().all()) {
          secrets.put(new Association(peer, local, spi(peer, key.tag(), advertised)), key.secret());
        }
        Association outgoing = new Association(local, peer, spi(advertised, primary.tag(), peer));
        secrets.put(outgoing, primary.secret());
        policies.add(new Policy(outgoing, port));
      }
    }
    XfrmState want =
        keys.isEmpty() && !isEmpty()
            ? new XfrmState(have.associations(), Set.of(), have.policies(), blocked)
            : new XfrmState(secrets.keySet(), Set.of(), policies, blocked);
    return new Change(
        XfrmCommands.between(
            have, want, added -> Objects.requireNonNull(secrets.get(added)).toByteArray()),
        want);
  }

  /** Returns how many peers this node cannot send encrypted traffic to in {@code state}. */
  public int unreachablePeers(XfrmState state) {
    Set<IpAddress> missing = new HashSet<>(peers);
    state.policies().stream()
        .map(Policy::association)
        .filter(state.associations()::contains)
        .forEach(association -> missing.remove(association.destination()));
    return missing.size();
  }

  /** Computes the SPI as Docker does: the FNV-1a hash of sender, key tag and receiver. */
  static int spi(IpAddress sender, int tag, IpAddress receiver) {
    ByteBuffer input = ByteBuffer.allocate(2 * IPV6_BYTES + Integer.BYTES);
    input.put(asIpv6(sender)).putInt(tag).put(asIpv6(receiver));
    int hash = FNV_OFFSET_BASIS;
    for (byte next : input.array()) {
      hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
    }
    return hash;
  }

  private static byte[] asIpv6(IpAddress address) {
    return address instanceof Ipv4 v4
        ? ByteBuffer.allocate(IPV6_BYTES).putLong(0).putInt(0xffff).putInt(v4.bits()).array()
        : address.bytes();
  }
}
