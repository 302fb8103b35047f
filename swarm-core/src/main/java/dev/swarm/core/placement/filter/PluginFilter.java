package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.TaskPolicy;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.PluginDescription;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Passes nodes whose engine has the drivers that the task's volumes, log and networks need. */
final class PluginFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.policy().plugins().isEmpty() || !needs.networks().isEmpty();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return hasAll(node.description().getEngine(), needs.policy().plugins())
        && needs.networks().canBeMadeOn(node)
        && (!needs.networks().spanNodes() || node.carriesOverlays());
  }

  private static boolean hasAll(EngineDescription engine, List<PluginDescription> needed) {
    for (PluginDescription plugin : needed) {
      if (!has(engine, plugin)) {
        return false;
      }
    }
    return true;
  }

  // Volume plugins may carry a tag that specs omit.
  private static boolean has(EngineDescription engine, PluginDescription needed) {
    if (needed.equals(TaskPolicy.PUSHED_IMAGES)) {
      return true; // PushedImageFilter decides
    }
    return engine.getPluginsList().stream()
        .anyMatch(has ->
            has.getType().equals(needed.getType())
                && (has.getName().equals(needed.getName())
                    || has.getName().equals(needed.getName() + ":latest")));
  }

  @Override
  public String sentence() {
    return "missing plugin on %d node%s";
  }

  /** Appends the names of missing plugins to the error message. Network drivers are not listed. */
  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    String missing =
        needs.policy().plugins().stream()
            .filter(plugin ->
                which.get().anyMatch(node -> !has(node.description().getEngine(), plugin)))
            .map(plugin -> plugin.getType().toLowerCase(Locale.ROOT) + " " + plugin.getName())
            .distinct()
            .collect(Collectors.joining(", "));
    return Filter.OfNode.super.explain(nodes, which, needs)
        + (missing.isEmpty() ? "" : ": " + missing);
  }
}
