package dev.swarm.core.store;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeId;
import java.util.Optional;

/**
 * The allocated IP addresses of one network, and the number of tasks that each node has on it.
 *
 * @param taken the reference count of each address; normally 1
 * @param last the allocation cursor. The next search starts after it, so that a freed address is
 *     not reused immediately
 * @param holders the runnable tasks per node
 * @param present all tasks per node, including those that are shutting down
 * @param removed the network, if it was removed while addresses are still in use
 */
public record Addresses(
    Table<String, Integer> taken,
    String last,
    Table<NodeId, Integer> holders,
    Table<NodeId, Integer> present,
    Optional<Network> removed) {
  public static final Addresses NONE =
      new Addresses(Table.empty(), "", Table.empty(), Table.empty(), Optional.empty());

  /** Strips the prefix length from an address in CIDR notation. */
  public static String bare(String address) {
    int slash = address.indexOf('/');
    return slash < 0 ? address : address.substring(0, slash);
  }

  /**
   * Returns a copy that increments the use count of {@code address} (no prefix length) and marks it
   * as the last allocated.
   */
  public Addresses plus(String address) {
    return new Addresses(count(taken, address, 1), address, holders, present, removed);
  }

  Addresses minus(String address) {
    return new Addresses(count(taken, address, -1), last, holders, present, removed);
  }

  Addresses withLast(String address) {
    return new Addresses(taken, address, holders, present, removed);
  }

  /**
   * Returns a copy in which the node's count of runnable tasks on this network is changed by {@code
   * more}.
   */
  Addresses held(NodeId node, int more) {
    return new Addresses(taken, last, count(holders, node, more), present, removed);
  }

  /**
   * Returns a copy in which the node's count of all tasks on this network, including stopping ones,
   * is changed by {@code more}.
   */
  Addresses present(NodeId node, int more) {
    return new Addresses(taken, last, holders, count(present, node, more), removed);
  }

  Addresses withRemovedNetwork(Optional<Network> gone) {
    return new Addresses(taken, last, holders, present, gone);
  }

  private static <K> Table<K, Integer> count(Table<K, Integer> counts, K key, int more) {
    Table.Builder<K, Integer> edit = counts.edit();
    int count = counts.getOrDefault(key, 0) + more;
    if (count > 0) {
      edit.put(key, count);
    } else {
      edit.remove(key);
    }
    return edit.build();
  }
}
