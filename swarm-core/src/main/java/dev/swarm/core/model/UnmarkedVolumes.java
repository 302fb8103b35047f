package dev.swarm.core.model;

import java.util.List;

/**
 * The names of a node's volumes that have no data ID, because they are empty or have a driver or
 * driver options. A node without this record has not reported them.
 */
public record UnmarkedVolumes(NodeId node, Meta meta, List<String> names) {
  public String id() {
    return node.value();
  }

  public UnmarkedVolumes withMeta(Meta changed) {
    return new UnmarkedVolumes(node, changed, names);
  }
}
