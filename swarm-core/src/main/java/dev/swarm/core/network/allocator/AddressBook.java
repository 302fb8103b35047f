package dev.swarm.core.network.allocator;

import dev.swarm.core.model.Network;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Allocates IP addresses on overlay networks. It avoids those in use in a given cluster state,
 * fixed addresses, and those that it has already returned.
 */
public final class AddressBook {
  private final Snapshot snapshot;
  private final Collection<String> newlyFixed;
  private final Map<String, NetworkAllocations> pages = new HashMap<>();
  private final Set<String> drawnFixed = new HashSet<>();

  private static final class NetworkAllocations {
    private final AddressPool pool;
    private Addresses taken;

    /** Addresses that {@link #has} reserved for the next allocations. */
    private final Queue<String> spare = new ArrayDeque<>();

    private boolean exhausted;

    NetworkAllocations(AddressPool pool, Addresses taken) {
      this.pool = pool;
      this.taken = taken;
    }
  }

  public AddressBook(Snapshot snapshot) {
    this(snapshot, List.of());
  }

  /**
   * @param newlyFixed the fixed addresses of a spec that is not stored yet
   */
  AddressBook(Snapshot snapshot, Collection<String> newlyFixed) {
    this.snapshot = snapshot;
    this.newlyFixed = newlyFixed;
  }

  /** Whether {@link #drawFixed} can return the address: it does so only once. */
  boolean hasFixed(Network network, String address) {
    return !drawnFixed.contains(address) && covers(network, address);
  }

  /**
   * Returns a fixed address in CIDR notation, even if a task has it. The scheduler decides when the
   * next task may have it.
   */
  String drawFixed(Network network, String address) {
    drawnFixed.add(address);
    return page(network).pool.withPrefixLength(address).orElseThrow();
  }

  /**
   * Allocates {@code wanted} and returns it in CIDR notation; empty if it is taken or outside the
   * network.
   */
  public Optional<String> draw(Network network, String wanted) {
    NetworkAllocations networkAllocations = page(network);
    Optional<String> drawn = networkAllocations.pool.find(wanted, networkAllocations.taken);
    drawn.ifPresent(address ->
        networkAllocations.taken = networkAllocations.taken.plus(Addresses.bare(address)));
    return drawn;
  }

  public boolean covers(Network network, String address) {
    return page(network).pool.covers(address);
  }

  private NetworkAllocations page(Network network) {
    return pages.computeIfAbsent(
        network.id(),
        id -> {
          Set<String> fixed = FixedAddresses.reserved(snapshot);
          fixed.addAll(newlyFixed);
          return new NetworkAllocations(AddressPool.of(network, fixed), snapshot.addressesOf(id));
        });
  }

  /** Allocates a free address, in CIDR notation; empty if the network is full. */
  public Optional<String> draw(Network network) {
    return has(network, 1) ? Optional.of(page(network).spare.remove()) : Optional.empty();
  }

  /**
   * Reserves {@code count} free addresses on the network for the next allocations, and returns
   * whether there were enough. A full network is searched only once.
   */
  boolean has(Network network, int count) {
    NetworkAllocations networkAllocations = page(network);
    while (networkAllocations.spare.size() < count && !networkAllocations.exhausted) {
      Optional<String> free = networkAllocations.pool.next(networkAllocations.taken);
      networkAllocations.exhausted = free.isEmpty();
      if (free.isPresent()) {
        networkAllocations.taken = networkAllocations.taken.plus(Addresses.bare(free.get()));
        networkAllocations.spare.add(free.get());
      }
    }
    return networkAllocations.spare.size() >= count;
  }
}
