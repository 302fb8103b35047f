package dev.swarm.core.kernel;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.ClientAliases;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.Ipv4Prefix;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkShape;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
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
 * @param subnets the subnets of the node's overlay networks, without the ingress network
 * @param taskSubnets set elements that pair a local task's ingress address with each of its subnets
 */
record ClientAliasRules(List<Ipv4Prefix> subnets, SortedMap<String, String> taskSubnets) {
  static final ClientAliasRules NONE =
      new ClientAliasRules(List.of(), Collections.emptySortedMap());

  static ClientAliasRules of(NetworkView view, NodeId node) {
    List<NetworkEndpoint> published = ingressEndpoints(view, node).toList();
    List<Ipv4Prefix> subnets = new ArrayList<>();
    SortedMap<String, String> taskSubnets = new TreeMap<>();
    for (NetworkState network : view.networks().values()) {
      if (network.shape().ingress()) {
        continue;
      }
      subnets.addAll(network.shape().subnets());
      for (NetworkEndpoint task : published) {
        network
            .endpoints()
            .find(task.task())
            .map(endpoint -> network.shape().withLength(endpoint.address()).subnet())
            .ifPresent(subnet -> taskSubnets.put(task.address() + " . " + subnet.address(), ""));
      }
    }
    return new ClientAliasRules(subnets, taskSubnets);
  }

  static Stream<NetworkEndpoint> ingressEndpoints(NetworkView view, NodeId node) {
    return DesiredKernel.ingress(view).stream()
        .flatMap(ingress -> ingress.endpoints().stream())
        .filter(endpoint -> endpoint.node().equals(node));
  }

  /** Returns the ingress namespace's rules, which stay the same when a task starts or ends. */
  List<String> inIngress() {
    return subnets.stream()
        .map(
            subnet ->
                "oifname \"br0\" ip saddr %s ip daddr . ip saddr & %s @task_subnets %s"
                    .formatted(subnet.subnet(), mask(subnet), translation(subnet)))
        .toList();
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
    return ClientAliases.hasAliases(clients)
        ? "snat to ip saddr | " + ClientAliases.RANGE.address()
        : "snat to " + ClientAliases.UNKNOWN;
  }

  private static Ipv4 mask(Ipv4Prefix subnet) {
    return new Ipv4Prefix(new Ipv4(-1), subnet.length()).subnet().address();
  }
}
