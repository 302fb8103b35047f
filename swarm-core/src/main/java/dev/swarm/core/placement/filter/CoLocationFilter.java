package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Passes nodes that have a task of every service named by {@code --with}. */
final class CoLocationFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.neighbors().follows();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return needs.neighbors().missingOn(node.id()).isEmpty();
  }

  @Override
  public String sentence() {
    return "required service missing on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfNode.super.explain(nodes, which, needs)
        + Filter.details(
            which.get().flatMap(node -> needs.neighbors().missingOn(node.id()).stream()));
  }
}
