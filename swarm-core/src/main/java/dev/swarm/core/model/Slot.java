package dev.swarm.core.model;

/**
 * A task's position in its service: a replica number, or a node for a global service. Replica slots
 * sort first, by number.
 */
public sealed interface Slot extends Comparable<Slot> {
  /**
   * The numbered slot of one replica of a service.
   *
   * @param number counted from 1, as users see it in {@code web.1}
   */
  record Replica(int number) implements Slot {
    @Override
    public int compareTo(Slot other) {
      return other instanceof Replica replica ? Integer.compare(number, replica.number) : -1;
    }

    // Written out because slots are hot map keys, and the generated methods use method handles.
    @Override
    public int hashCode() {
      return number;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Replica replica && replica.number == number;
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
      return other instanceof OnNode onNode ? node.compareTo(onNode.node) : 1;
    }

    @Override
    public int hashCode() {
      return node.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof OnNode onNode && onNode.node.equals(node);
    }

    @Override
    public String toString() {
      return node.value();
    }
  }
}
