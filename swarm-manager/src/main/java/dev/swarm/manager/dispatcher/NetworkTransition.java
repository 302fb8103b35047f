package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.UpdateWriter;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NodeUpdate;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The step from one state of a network to another, with its messages in each format that a node has
 * asked for. States are compared by identity. Confined to the dispatcher's event loop.
 */
final class NetworkTransition {
  /** Limits the networks and the tasks that the choice of a base network tries, for each node. */
  private static final int TRIED_MAX = 8;

  /** A whole state can outlast many states of its base network. */
  private static final int PACKED_MAX = 4;

  final String network;

  /** Null if the node attaches to the network. */
  final @Nullable NetworkState from;

  /** Null if the node leaves the network. */
  final @Nullable NetworkState to;

  private final ViewChange.News news;
  private final List<TaskId> someTasks;
  private final Deque<Packed> packed = new ArrayDeque<>();
  private @Nullable Messages plain;

  private record Packed(@Nullable NetworkState base, Messages messages) {}

  /** The messages of one transition in one format. */
  static final class Messages {
    private final List<NodeUpdate> first;
    private final NetworkUpdate last;
    private final NodeUpdate open;
    private NodeUpdate end;

    Messages(List<NetworkUpdate> messages) {
      first = messages.subList(0, messages.size() - 1).stream().map(Messages::wrap).toList();
      last = messages.getLast();
      open = wrap(last.toBuilder().clearEnd().build());
      end = wrap(last);
    }

    /** Adds the messages to a network update that continues with another transition. */
    void addTo(List<NodeUpdate> update) {
      update.addAll(first);
      update.add(open);
    }

    /** Ends a network update with the messages, and stamps it with a Raft index. */
    void end(List<NodeUpdate> update, long index) {
      if (end.getNetworks().getIndex() != index) {
        end = wrap(last.toBuilder().setIndex(index).build());
      }
      update.addAll(first);
      update.add(end);
    }

    static NodeUpdate wrap(NetworkUpdate networks) {
      return NodeUpdate.newBuilder().setNetworks(networks).build();
    }
  }

  NetworkTransition(
      String network,
      @Nullable NetworkState from,
      @Nullable NetworkState to,
      ViewChange.News news) {
    this.network = network;
    this.from = from;
    this.to = to;
    this.news = news;
    Collection<TaskId> tasks =
        switch (news) {
          case ViewChange.Whole whole -> whole.state().endpoints().keys();
          case ViewChange.Changed changed -> changed.change().endpoints().keySet();
          case ViewChange.Gone gone -> List.of();
        };
    someTasks =
        tasks.stream()
            .filter(task -> to != null && to.endpoints().contains(task))
            .limit(TRIED_MAX)
            .toList();
  }

  Messages plain() {
    if (plain == null) {
      plain =
          new Messages(UpdateWriter.write(new ViewChange(0, new TreeMap<>(Map.of(network, news)))));
    }
    return plain;
  }

  /**
   * Returns the messages with packed endpoints.
   *
   * @param reached the node's states of the networks that come earlier in the same update
   */
  Messages packed(Collection<NetworkState> reached) {
    if (to == null) {
      return plain();
    }
    NetworkState base = base(reached);
    for (Packed known : packed) {
      if (known.base == base) {
        return known.messages;
      }
    }
    if (packed.size() == PACKED_MAX) {
      packed.removeLast();
    }
    packed.addFirst(
        new Packed(
            base,
            new Messages(
                UpdateWriter.writePacked(
                    network, Optional.ofNullable(from), news, Optional.ofNullable(base)))));
    return packed.getFirst().messages;
  }

  private @Nullable NetworkState base(Collection<NetworkState> reached) {
    return someTasks.isEmpty()
        ? null
        : reached.stream()
            .limit(TRIED_MAX)
            .filter(other -> !other.shape().id().equals(network))
            .filter(other -> someTasks.stream().anyMatch(other.endpoints()::contains))
            .findFirst()
            .orElse(null);
  }
}
