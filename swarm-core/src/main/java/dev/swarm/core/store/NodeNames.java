package dev.swarm.core.store;

import dev.swarm.core.model.NodeId;

/**
 * Names nodes in messages. A machine that has joined again shares its name with its former node.
 */
public final class NodeNames {
  private NodeNames() {}

  /** Returns the node's name, followed by its ID if another node has that name. */
  public static String distinct(Snapshot state, NodeId node) {
    return state.nodeName(node) + (isAmbiguous(state, node) ? " (" + node.value() + ")" : "");
  }

  /** Returns the word that selects the node in a command. */
  public static String argument(Snapshot state, NodeId node) {
    return isAmbiguous(state, node) ? node.value() : state.nodeName(node);
  }

  private static boolean isAmbiguous(Snapshot state, NodeId node) {
    String name = state.nodeName(node);
    return state.nodes().stream()
        .anyMatch(other -> !other.id().equals(node) && other.name().equals(name));
  }
}
