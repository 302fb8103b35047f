package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Passes nodes that have the host paths that a service needs. */
final class HostPathFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return !needs.hostPaths().limits().isEmpty();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return needs.hostPaths().allows(node.id());
  }

  @Override
  public String sentence() {
    return "host path or its data missing on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfNode.super.explain(nodes, which, needs)
        + Filter.details(
            needs.hostPaths().limits().stream()
                .filter(limit -> which.get().anyMatch(node -> !limit.allows(node.id())))
                .map(limit -> limit.mount().path()));
  }
}
