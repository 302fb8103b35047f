package dev.swarm.core.placement.filter;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.Node;
import docker.swarmkit.v1.PluginDescription;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Passes nodes that allow the privileges that the task's container options need. */
final class PrivilegeFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.policy().plugins().isEmpty() && needed(needs).findAny().isPresent();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return missing(node, needs).findAny().isEmpty();
  }

  private static Stream<PluginDescription> needed(Needs needs) {
    return needs.policy().plugins().stream()
        .filter(plugin -> plugin.getType().equals(Privilege.PLUGIN_TYPE));
  }

  private static Stream<PluginDescription> missing(Node node, Needs needs) {
    return needed(needs)
        .filter(plugin -> !node.description().getEngine().getPluginsList().contains(plugin));
  }

  @Override
  public String sentence() {
    return "privileges not allowed on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    String missing =
        which
            .get()
            .flatMap(node -> missing(node, needs))
            .map(PluginDescription::getName)
            .distinct()
            .sorted()
            .collect(Collectors.joining(","));
    return "%s: needs a Swarm daemon with --%s %s"
        .formatted(
            Filter.OfNode.super.explain(nodes, which, needs), Privilege.DAEMON_OPTION, missing);
  }
}
