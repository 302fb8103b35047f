package dev.swarm.manager.dispatcher;

import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The latest changes of one network. They give the difference from a recent state without comparing
 * two whole states, which would make the cost of a mass join quadratic. States are compared by
 * identity.
 */
final class NetworkHistory {
  /** The most changed objects that are kept. */
  static final int OBJECTS_MAX = 512;

  /**
   * The kept changes are at most this fraction of the network; beyond it, comparing is as cheap.
   */
  private static final int FRACTION = 8;

  private final Deque<Step> steps = new ArrayDeque<>();
  private int objects;

  private record Step(NetworkState from, NetworkState to, NetworkChange change) {
    int weight() {
      return Math.max(1, change.size());
    }
  }

  void add(NetworkState from, NetworkState to, NetworkChange change) {
    if (!steps.isEmpty() && steps.getLast().to() != from) {
      steps.clear();
      objects = 0;
    }
    steps.add(new Step(from, to, change));
    objects += steps.getLast().weight();
    int size = to.endpoints().size() + to.services().size() + to.nodes().size();
    while (objects > Math.min(OBJECTS_MAX, size / FRACTION)) {
      objects -= steps.removeFirst().weight();
    }
  }

  boolean contains(NetworkState state) {
    return steps.stream().anyMatch(step -> step.from() == state);
  }

  /**
   * Returns the change between two states, if {@code from} is recent and {@code to} is the latest.
   */
  Optional<NetworkChange> between(NetworkState from, NetworkState to) {
    List<NetworkChange> changes =
        steps.stream().dropWhile(step -> step.from() != from).map(Step::change).toList();
    return changes.isEmpty() || steps.getLast().to() != to
        ? Optional.empty()
        : Optional.of(merge(changes));
  }

  /** Merges in halves, because each merge copies both changes. */
  private static NetworkChange merge(List<NetworkChange> changes) {
    int half = changes.size() / 2;
    return half == 0
        ? changes.getFirst()
        : merge(changes.subList(0, half)).then(merge(changes.subList(half, changes.size())));
  }
}
