package dev.swarm.manager.dispatcher;

import dev.swarm.core.network.NetworkChange;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.UpdateWriter;
import dev.swarm.core.network.ViewChange;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NodeUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds and caches the protobuf messages for overlay network changes, so that nodes that need the
 * same diff share them. Confined to the dispatcher's event loop.
 */
final class NetworkUpdateCache {
  private final Map<String, List<TransitionMessages>> remembered = new HashMap<>();
  private final Map<String, NetworkHistory> histories = new HashMap<>();

  /** The messages with each network's whole state, which are kept while that state is recent. */
  private final Map<String, TransitionMessages> wholeStates = new HashMap<>();

  /** The messages that update a node from one state of a network to another. */
  private static final class TransitionMessages {
    private final @Nullable NetworkState from;
    private final @Nullable NetworkState to;
    private final List<NodeUpdate> first;
    private final NetworkUpdate last;
    private final NodeUpdate open;
    private NodeUpdate end;

    TransitionMessages(
        @Nullable NetworkState from, @Nullable NetworkState to, List<NetworkUpdate> messages) {
      this.from = from;
      this.to = to;
      first =
          messages.subList(0, messages.size() - 1).stream()
              .map(NetworkUpdateCache::update)
              .toList();
      last = messages.getLast();
      open = update(last.toBuilder().clearEnd().build());
      end = update(last);
    }

    /** Returns a network update's final message, stamped with Raft index {@code index}. */
    NodeUpdate end(long index) {
      if (end.getNetworks().getIndex() != index) {
        end = update(last.toBuilder().setIndex(index).build());
      }
      return end;
    }
  }

  private static NodeUpdate update(NetworkUpdate networks) {
    return NodeUpdate.newBuilder().setNetworks(networks).build();
  }

  /** Replaces the network's cached messages with those for its latest change. */
  void changed(String network, NetworkState from, NetworkState to, NetworkChange change) {
    remembered.put(
        network,
        new ArrayList<>(List.of(messagesFor(network, from, to, new ViewChange.Changed(change)))));
    NetworkHistory history = histories.computeIfAbsent(network, key -> new NetworkHistory());
    history.add(from, to, change);
    wholeStates.computeIfPresent(
        network, (key, whole) -> whole.to != null && history.contains(whole.to) ? whole : null);
  }

  void clear() {
    remembered.clear();
    histories.clear();
    wholeStates.clear();
  }

  /** Drops the cached messages of a network that was created or removed. */
  void replaced(String network) {
    remembered.remove(network);
    histories.remove(network);
    wholeStates.remove(network);
  }

  /**
   * Returns the messages that update a node's overlay networks. If nothing changed, returns one
   * empty update that carries {@code index}.
   *
   * @param lastSent the states last sent to the node
   * @param now the current states of only the networks that the node is attached to
   */
  List<NodeUpdate> of(
      long index,
      Set<String> networks,
      Map<String, NetworkState> lastSent,
      Map<String, NetworkState> now) {
    List<TransitionMessages> news = new ArrayList<>();
    for (String network : networks) {
      NetworkState from = lastSent.get(network);
      NetworkState to = now.get(network);
      if (from == null && to != null) {
        // A node reads a recent state and the changes since then as one whole state.
        TransitionMessages whole =
            wholeStates.computeIfAbsent(
                network, key -> messagesFor(network, null, to, new ViewChange.Whole(to)));
        news.add(whole);
        from = whole.to;
      }
      if (from != to) {
        news.add(messagesFor(network, from, to));
      }
    }
    if (news.isEmpty()) {
      return List.of(update(NetworkUpdate.newBuilder().setIndex(index).setEnd(true).build()));
    }
    List<NodeUpdate> messages = new ArrayList<>();
    for (TransitionMessages transitionMessages : news) {
      messages.addAll(transitionMessages.first);
      messages.add(
          transitionMessages == news.getLast()
              ? transitionMessages.end(index)
              : transitionMessages.open);
    }
    return messages;
  }

  private TransitionMessages messagesFor(
      String network, @Nullable NetworkState from, @Nullable NetworkState to) {
    List<TransitionMessages> known = remembered.computeIfAbsent(network, key -> new ArrayList<>());
    for (TransitionMessages transitionMessages : known) {
      if (transitionMessages.from == from && transitionMessages.to == to) {
        return transitionMessages;
      }
    }
    TransitionMessages transitionMessages = messagesFor(network, from, to, news(network, from, to));
    known.add(transitionMessages);
    return transitionMessages;
  }

  private static TransitionMessages messagesFor(
      String network,
      @Nullable NetworkState from,
      @Nullable NetworkState to,
      ViewChange.News news) {
    SortedMap<String, ViewChange.News> only = new TreeMap<>();
    only.put(network, news);
    return new TransitionMessages(from, to, UpdateWriter.write(new ViewChange(0, only)));
  }

  private ViewChange.News news(
      String network, @Nullable NetworkState from, @Nullable NetworkState to) {
    if (from == null || to == null) {
      return new ViewChange.Gone();
    }
    return new ViewChange.Changed(
        Optional.ofNullable(histories.get(network))
            .flatMap(history -> history.between(from, to))
            .orElseGet(() -> NetworkChange.between(from, to)));
  }
}
