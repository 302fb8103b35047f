package dev.swarm.core.network.view;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of all overlay networks to which one node is attached.
 *
 * @param index the last Raft log index that is included
 * @param networks the states by network ID
 */
public record NetworkView(long index, SortedMap<String, NetworkState> networks) {
  public static final NetworkView EMPTY = new NetworkView(0, new TreeMap<>());

  public NetworkView {
    networks = Collections.unmodifiableSortedMap(networks);
  }

  /**
   * Returns a copy with {@code change} applied. Ignores an incremental change to an unknown
   * network.
   */
  public NetworkView apply(ViewChange change) {
    SortedMap<String, NetworkState> next = new TreeMap<>(networks);
    change
        .networks()
        .forEach((id, news) ->
            after(Optional.ofNullable(networks.get(id)), news)
                .ifPresentOrElse(state -> next.put(id, state), () -> next.remove(id)));
    return new NetworkView(change.index(), next);
  }

  static Optional<NetworkState> after(Optional<NetworkState> known, ViewChange.News news) {
    return switch (news) {
      case ViewChange.Whole whole -> Optional.of(whole.state());
      case ViewChange.Changed changed -> known.map(state -> state.apply(changed.change()));
      case ViewChange.Gone gone -> Optional.empty();
    };
  }
}
