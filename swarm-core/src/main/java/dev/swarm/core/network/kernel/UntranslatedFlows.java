package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the UDP conntrack entries to delete after published ports change. NAT rules see only the
 * first datagram of a flow. A socket that began sending before its port was published, or while the
 * port had no backend, would bypass the rules for as long as it keeps sending.
 *
 * <p>The entries are derived from the nftables commands being applied, so this also covers a reboot
 * and the repair of a flushed ruleset.
 */
public final class UntranslatedFlows {
  /**
   * Above this many ports, all UDP flows are deleted, because each filter scans the whole conntrack
   * table.
   */
  static final int PORT_FILTERS_MAX = 64;

  private static final Pattern UDP_PORT = Pattern.compile("\\budp \\. (\\d+)\\b");

  private UntranslatedFlows() {}

  /**
   * Returns commands that delete the UDP conntrack entries that would bypass the NAT rules in
   * {@code changes}. Run them after those changes.
   */
  public static List<KernelCommand> after(
      List<KernelCommand> changes, NetworkView view, NodeFacts facts) {
    List<KernelCommand> commands = new ArrayList<>();
    // The ingress namespace comes first, because the host forwards the next datagram to it.
    DesiredKernel.ingress(view).ifPresent(ingress -> inIngress(changes, ingress, facts, commands));
    onHost(changes, commands);
    return commands;
  }

  private static void inIngress(
      List<KernelCommand> changes,
      NetworkState ingress,
      NodeFacts facts,
      List<KernelCommand> into) {
    String namespace = facts.namespaceOf(ingress.shape().id());
    if (changes.stream().noneMatch(change -> translatesUdp(change, namespace))) {
      return;
    }
    List<Ipv4> local = new ArrayList<>(List.of(IngressVethConfig.INNER_ADDRESS));
    // Docker Engine nodes send their clients' datagrams to this node's ingress address.
    if (ingress.nodes().stream().anyMatch(NetworkNode::stock)) {
      ingress.nodes().find(facts.node()).flatMap(NetworkNode::address).ifPresent(local::add);
    }
    for (Ipv4 address : local) {
      into.add(new KernelCommand.DeleteUntranslatedFlows(namespace, address));
    }
  }

  private static boolean translatesUdp(KernelCommand change, String namespace) {
    return change instanceof KernelCommand.AddBalancingRule add
        && add.namespace().equals(namespace)
        && add.rule().protocol().equals(Optional.of(Transport.UDP));
  }

  /** Deletes the host's UDP flows to ports that were published or unpublished. */
  private static void onHost(List<KernelCommand> changes, List<KernelCommand> into) {
    SortedSet<String> ports = new TreeSet<>();
    for (KernelCommand change : changes) {
      Matcher port = UDP_PORT.matcher(elementKey(change));
      if (change.namespace().equals(KernelState.HOST) && port.find()) {
        ports.add(port.group(1));
      }
    }
    List<String> filters =
        ports.size() > PORT_FILTERS_MAX
            ? List.of("-p udp")
            : ports.stream().map(port -> "-p udp --orig-port-dst " + port).toList();
    filters.forEach(filter -> into.add(new KernelCommand.DeleteFlows(KernelState.HOST, filter)));
  }

  private static String elementKey(KernelCommand change) {
    if (change instanceof KernelCommand.AddElement add) {
      return add.key();
    }
    return change instanceof KernelCommand.DeleteElement delete ? delete.key() : "";
  }
}
