package dev.swarm.core.install.setup;

import dev.swarm.core.install.setup.SwarmFacts.Member;
import java.util.List;

/**
 * A node whose host no longer has the node's identity, as after a reinstallation. A plan demotes
 * it, because it can never vote again. The node stays in the swarm, because its removal would let
 * its tasks start without their data.
 *
 * @param host the host's name in the user's command
 */
public record FormerMember(Member node, String host) {
  static List<FormerMember> find(List<HostFacts> hosts, SwarmFacts swarm) {
    List<String> present = hosts.stream().map(host -> host.daemon().nodeId()).toList();
    return swarm.members().stream()
        .filter(node -> !node.ready() && !present.contains(node.id()))
        .flatMap(node ->
            hosts.stream()
                .filter(host -> ranOn(node, host))
                .limit(1)
                .map(host -> new FormerMember(node, host.name())))
        .toList();
  }

  /** An equal hostname proves nothing, because the node's own machine may only be switched off. */
  private static boolean ranOn(Member node, HostFacts host) {
    return node.lastHost().name().equals(host.name())
        || host.network().external().stream()
            .anyMatch(address -> address.ip().equals(node.lastHost().ip()));
  }
}
