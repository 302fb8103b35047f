package dev.swarm.core.model;

import dev.swarm.core.PublicApi;

/** Identifies a node. IDs sort by their text, which keeps decisions deterministic. */
@PublicApi
public record NodeId(String value) implements Comparable<NodeId> {
  /** Stands for an absent or not yet known node. */
  public static final NodeId NONE = new NodeId("");

  public boolean isNone() {
    return value.isEmpty();
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode(); // cached by the string: these are the keys of the hottest maps
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId id && id.value.equals(value);
  }

  @Override
  public String toString() {
    return value;
  }
}
