package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.TaskPolicy;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scheduling filter: one condition that a node must meet to get a task. Register new filters in
 * {@link Filters}.
 */
public sealed interface Filter {
  /** The most details that a rejection message lists. */
  int NAMED_MAX = 3;

  /**
   * Whether the filter applies to tasks with these requirements. Called once per {@link Filters}
   * instance, not for each node.
   */
  boolean concerns(Needs needs);

  /**
   * Returns this filter's part of the "no suitable node" error as a format string, with %d for the
   * node count and %s for a plural "s".
   */
  String sentence();

  /**
   * Returns the rejection message for {@code nodes} rejected nodes.
   *
   * @param which the rejected nodes, for filters that add details
   */
  default String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    return String.format(Locale.ROOT, sentence(), nodes, nodes == 1 ? "" : "s");
  }

  /** Returns the suffix of a rejection message that lists the first few distinct reasons. */
  static String details(Stream<String> reasons) {
    List<String> all = reasons.distinct().sorted().toList();
    int named = Math.min(all.size(), NAMED_MAX);
    return (all.isEmpty() ? "" : ": " + String.join(", ", all.subList(0, named)))
        + (all.size() > named ? " and " + (all.size() - named) + " more" : "");
  }

  /** A filter whose result for a node does not change while the service's tasks are assigned. */
  non-sealed interface OfNode extends Filter {
    boolean admits(Node node, Needs needs);
  }

  /** A filter on a node's remaining capacity, re-evaluated after each assignment. */
  non-sealed interface OfRoom extends Filter {
    boolean admits(Room room, Needs needs);

    /** Whether the node can take a task of the replica {@code slot}. */
    default boolean admits(Room room, Needs needs, Slot slot) {
      return admits(room, needs);
    }
  }

  /**
   * A filter that defines which nodes are eligible at all. Tasks are moved off a node that fails
   * it, and a global service creates no task there. Other filters only leave a task pending.
   */
  interface Selecting extends OfNode {
    boolean selects(Node node, TaskPolicy policy);

    /** Returns the requirement that the node fails, such as the text of a placement constraint. */
    String unmet(Node node, TaskPolicy policy);

    @Override
    default boolean admits(Node node, Needs needs) {
      return selects(node, needs.policy());
    }
  }
}
