package dev.swarm.core.placement.filter;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Passes the nodes that can enforce a drill's {@link OutboundBlock} for the task. */
final class OutboundBlockFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.outboundBlock().isPresent();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return needs.outboundBlock().flatMap(OutboundBlock::bypass).isEmpty()
        && node.carriesOverlaysAsTold()
        && ClusterFeature.DATA_SAFETY.isIn(node.description().getFeatureLevel());
  }

  @Override
  public String sentence() {
    return "the drill cannot block outbound traffic on %d node%s";
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return Filter.OfNode.super.explain(nodes, which, needs)
        + ": "
        + needs
            .outboundBlock()
            .flatMap(OutboundBlock::bypass)
            .orElse("that needs a daemon of version 0.5 or later with overlay networks");
  }
}
