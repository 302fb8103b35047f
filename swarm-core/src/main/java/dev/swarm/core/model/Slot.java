package dev.swarm.core.model;

import dev.swarm.core.PublicApi;

/**
 * A task's position in its service: a replica number, or a node for a global service. Replica slots
 * sort first, by number.
 */
@PublicApi
public sealed interface Slot extends Comparable<Slot> {
  /**
   * The numbered slot of one replica of a service.
   *
   * @param number counted from 1, as users see it in {@code web.1}
   */
  record Replica(int number) implements Slot {
    @Override
    public int compareTo(Slot other) {
      return switch (other) {
        case Replica replica -> Integer.compare(number, replica.number);
        case OnNode ignored -> -1;
      };
    }

    @Override
    public String toString() {
      return Integer.toString(number);
    }
  }

  /** The slot of a global service on one node. */
  record OnNode(NodeId node) implements Slot {
    @Override
    public int compareTo(Slot other) {
      return switch (other) {
        case Replica ignored -> 1;
        case OnNode onNode -> node.compareTo(onNode.node);
      };
    }

    @Override
    public String toString() {
      return node.value();
    }
  }
}
