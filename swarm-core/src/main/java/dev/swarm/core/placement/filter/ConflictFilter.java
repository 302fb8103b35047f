package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Rejects nodes that have a task of a conflicting service, whichever service has the rule. */
final class ConflictFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.neighbors().mayConflict();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return needs.neighbors().conflictOn(node.id()).isEmpty();
  }

  @Override
  public String sentence() {
    return "conflicting service on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfNode.super.explain(nodes, which, needs)
        + Filter.details(
            which.get().flatMap(node -> needs.neighbors().conflictOn(node.id()).stream()));
  }
}
