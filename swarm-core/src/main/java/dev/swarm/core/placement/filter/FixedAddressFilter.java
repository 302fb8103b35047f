package dev.swarm.core.placement.filter;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;

/**
 * Keeps a task with a fixed address off older daemons. They prepare a task only once it has its
 * endpoints, so a replacement and its predecessor would wait for each other.
 */
final class FixedAddressFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.networks().hasFixedAddress();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return !node.runsDaemon()
        || ClusterFeature.FIXED_ADDRESSES.isIn(node.description().getFeatureLevel());
  }

  @Override
  public String sentence() {
    return "a fixed address needs a daemon of version 0.5 or later on %d node%s";
  }
}
