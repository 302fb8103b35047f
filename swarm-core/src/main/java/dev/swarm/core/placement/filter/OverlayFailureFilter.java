package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;

/** Keeps tasks that need an overlay network off nodes that failed to configure their networks. */
final class OverlayFailureFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    boolean needsIngress = needs.policy().hostPorts().size() > needs.policy().fixedPorts().size();
    return needsIngress || needs.networks().spanNodes();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return !NodeCondition.Kind.NETWORK_FAILED.isReportedBy(node.description().getEngine());
  }

  @Override
  public String sentence() {
    return "overlay networking is not working on %d node%s, see 'swarm health'";
  }
}
