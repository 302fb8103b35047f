package dev.swarm.core.network.kernel;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the source NAT rules that give {@link ClientAliases} to clients of published ports. The
 * entry node's host translates the ingress subnet, and the task's node the task's other subnets.
 *
 * <p>All subnets of the usual kind, a private /24, share one rule and one set. A new network then
 * changes no rule, which would take a run of {@code nft}. Each other subnet has its own rule.
 *
 * @param unusual the other subnets of the node's overlay networks, without the ingress network
 * @param usualPairs set elements that pair a local task's ingress address with its usual subnets
 * @param unusualPairs the same for its other subnets
 */
record ClientAliasRules(
    List<Ipv4Prefix> unusual,
    SortedMap<String, String> usualPairs,
    SortedMap<String, String> unusualPairs) {
  static final ClientAliasRules NONE =
      new ClientAliasRules(List.of(), Collections.emptySortedMap(), Collections.emptySortedMap());

  private static final int USUAL_LENGTH = 24;
  private static final String USUAL_SET = "usual_task_subnets";
  private static final String UNUSUAL_SET = "task_subnets";
  private static final String TO_ALIAS = "snat to ip saddr | " + ClientAliases.RANGE.address();

  static ClientAliasRules of(NetworkView view, NodeId node) {
    List<NetworkEndpoint> published = ingressEndpoints(view, node).toList();
    List<Ipv4Prefix> unusual = new ArrayList<>();
    SortedMap<String, String> usualPairs = new TreeMap<>();
    SortedMap<String, String> unusualPairs = new TreeMap<>();
    for (NetworkState network : view.networks().values()) {
      if (network.shape().ingress()) {
        continue;
      }
      network.shape().subnets().stream().filter(subnet -> !isUsual(subnet)).forEach(unusual::add);
      for (NetworkEndpoint task : published) {
        network
            .endpoints()
            .find(task.task())
            .map(endpoint -> network.shape().withLength(endpoint.address()).subnet())
            .ifPresent(subnet ->
                (isUsual(subnet) ? usualPairs : unusualPairs)
                    .put(task.address() + " . " + subnet.address(), ""));
      }
    }
    return new ClientAliasRules(unusual, usualPairs, unusualPairs);
  }

  private static boolean isUsual(Ipv4Prefix subnet) {
    return subnet.length() == USUAL_LENGTH && ClientAliases.hasAliases(subnet);
  }

  static Stream<NetworkEndpoint> ingressEndpoints(NetworkView view, NodeId node) {
    return DesiredKernel.ingress(view).stream()
        .flatMap(ingress -> ingress.endpoints().stream())
        .filter(endpoint -> endpoint.node().equals(node));
  }

  /** Adds the sets that {@link #inIngress} uses. */
  void addSets(NftTableBuilder table) {
    table.set(USUAL_SET, "ipv4_addr . ipv4_addr", usualPairs);
    table.set(UNUSUAL_SET, "ipv4_addr . ipv4_addr", unusualPairs);
  }

  /** Returns the ingress namespace's rules, which stay the same when a task starts or ends. */
  List<String> inIngress() {
    List<String> rules = new ArrayList<>();
    rules.add("oifname \"br0\" %s %s".formatted(isPaired(USUAL_LENGTH, USUAL_SET), TO_ALIAS));
    for (Ipv4Prefix subnet : unusual) {
      rules.add(
          "oifname \"br0\" ip saddr %s %s %s"
              .formatted(
                  subnet.subnet(), isPaired(subnet.length(), UNUSUAL_SET), translation(subnet)));
    }
    return rules;
  }

  private static String isPaired(int prefixLength, String set) {
    Ipv4 mask = new Ipv4Prefix(new Ipv4(-1), prefixLength).subnet().address();
    return "ip daddr . ip saddr & %s @%s".formatted(mask, set);
  }

  /** Returns the host's rules for packets that enter the ingress namespace. */
  static List<String> onHost(NetworkShape ingress) {
    // A client whose own address is an alias must not pass for another client.
    Stream<Ipv4Prefix> aliases =
        ClientAliases.PRIVATE_RANGES.stream().flatMap(range -> ClientAliases.of(range).stream());
    return Stream.concat(aliases, ingress.subnets().stream())
        .map(subnet -> "ip saddr " + subnet.subnet() + " " + translation(subnet))
        .toList();
  }

  private static String translation(Ipv4Prefix clients) {
    return ClientAliases.hasAliases(clients) ? TO_ALIAS : "snat to " + ClientAliases.UNKNOWN;
  }
}
