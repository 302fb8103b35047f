package dev.swarm.core.network.view;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An incremental update to the state of all networks to which one node is attached.
 *
 * @param index the last Raft log index that the update includes
 * @param networks the updates by network ID
 */
public record ViewChange(long index, SortedMap<String, News> networks) {

  /**
   * The update for one overlay network: its full state, an incremental change, or its removal from
   * the node.
   */
  public sealed interface News {}

  /** The network's full state, sent when the node attaches or resynchronizes. */
  public record Whole(NetworkState state) implements News {}

  /** An incremental change to a known network. */
  public record Changed(NetworkChange change) implements News {}

  /** The node is no longer attached to the network. */
  public record Gone() implements News {}

  public ViewChange {
    networks = Collections.unmodifiableSortedMap(networks);
  }

  /** Returns the change that turns {@code earlier} into {@code later}. */
  public static ViewChange between(NetworkView earlier, NetworkView later) {
    SortedMap<String, News> news = new TreeMap<>();
    later
        .networks()
        .forEach((id, state) -> {
          NetworkState known = earlier.networks().get(id);
          if (known == null) {
            news.put(id, new Whole(state));
          } else if (known != state && !known.saysTheSameAs(state)) {
            news.put(id, new Changed(NetworkChange.between(known, state)));
          }
        });
    for (String id : earlier.networks().keySet()) {
      if (!later.networks().containsKey(id)) {
        news.put(id, new Gone());
      }
    }
    return new ViewChange(later.index(), news);
  }

  /** Merges this change with a later one. */
  public ViewChange then(ViewChange later) {
    SortedMap<String, News> both = new TreeMap<>(networks);
    later.networks.forEach(
        (id, news) -> both.merge(id, news, (first, second) -> then(first, second)));
    return new ViewChange(later.index, both);
  }

  private static News then(News first, News second) {
    return switch (second) {
      case Whole whole -> whole;
      case Gone gone -> gone;
      case Changed changed ->
          switch (first) {
            case Whole whole -> new Whole(whole.state().apply(changed.change()));
            case Changed before -> new Changed(before.change().then(changed.change()));
            case Gone gone -> gone; // a change to an unknown network is ignored
          };
    };
  }
}
