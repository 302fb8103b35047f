package dev.swarm.core.names;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkChange;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkShape;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names on one network, and who of this node may ask there. A name that is known may have no
 * address: its service has no task that serves.
 */
final class NetworkNames {
  private final NetworkState state;
  // By name, then by who is called so.
  private final Table<String, Map<String, SortedSet<Ipv4>>> addresses;
  private final Table<Ipv4, String> pointers;
  private final Map<Ipv4, NetworkEndpoint> here = new HashMap<>();
  private final Set<String> attachedHere = new HashSet<>();

  private NetworkNames(
      NetworkState state,
      NodeId self,
      Table<String, Map<String, SortedSet<Ipv4>>> addresses,
      Table<Ipv4, String> pointers) {
    this.state = state;
    this.addresses = addresses;
    this.pointers = pointers;
    for (NetworkEndpoint endpoint : state.endpoints().values()) {
      if (endpoint.node().equals(self)) {
        here.put(endpoint.address(), endpoint);
        if (endpoint.service().equals(ServiceId.NONE)) {
          attachedHere.addAll(endpoint.names());
        }
      }
    }
  }

  static NetworkNames of(NetworkState state, NodeId self) {
    NetworkState empty = NetworkState.of(state.shape());
    return new NetworkNames(empty, self, Table.empty(), Table.empty()).after(state, self);
  }

  /** The names of a later state. Of services in which nothing changed they are kept. */
  NetworkNames after(NetworkState next, NodeId self) {
    NetworkChange change = NetworkChange.between(state, next);
    Set<ServiceId> services = services(state, next, change);
    Table.Builder<String, Map<String, SortedSet<Ipv4>>> names = addresses.edit();
    Table.Builder<Ipv4, String> owners = pointers.edit();
    called(state, change, services)
        .forEach(
            (who, called) -> {
              called.addresses().keySet().forEach(name -> names.compute(name, of -> less(of, who)));
              called.pointers().keySet().stream().filter(owners::contains).forEach(owners::remove);
            });
    called(next, change, services)
        .forEach(
            (who, called) -> {
              called
                  .addresses()
                  .forEach((name, its) -> names.compute(name, of -> more(of, who, its)));
              called.pointers().forEach(owners::put);
            });
    return new NetworkNames(next, self, names.build(), owners.build());
  }

  /** What those are called whom the change is about, by their ids. */
  private static Map<String, Called> called(
      NetworkState state, NetworkChange change, Set<ServiceId> services) {
    Map<String, Called> called = new TreeMap<>();
    Map<ServiceId, List<NetworkEndpoint>> tasks = new TreeMap<>();
    services.forEach(service -> tasks.put(service, new ArrayList<>()));
    for (NetworkEndpoint endpoint : state.endpoints().values()) {
      List<NetworkEndpoint> of = tasks.get(endpoint.service());
      if (of != null) {
        of.add(endpoint);
      }
    }
    tasks.forEach(
        (service, its) -> {
          if (!its.isEmpty() || state.services().contains(service)) {
            called.put(service.value(), Called.service(state.services().find(service), its));
          }
        });
    for (TaskId task : change.endpoints().keySet()) {
      NetworkEndpoint endpoint = state.endpoints().get(task);
      if (endpoint != null && endpoint.service().equals(ServiceId.NONE)) {
        called.put(task.value(), Called.attached(endpoint));
      }
    }
    return called;
  }

  /** Services of which something is not the same in both. */
  private static Set<ServiceId> services(
      NetworkState before, NetworkState after, NetworkChange change) {
    Set<ServiceId> services = new HashSet<>(change.services().keySet());
    for (TaskId task : change.endpoints().keySet()) {
      before.endpoints().find(task).ifPresent(endpoint -> services.add(endpoint.service()));
      after.endpoints().find(task).ifPresent(endpoint -> services.add(endpoint.service()));
    }
    services.remove(ServiceId.NONE);
    return services;
  }

  private static @Nullable Map<String, SortedSet<Ipv4>> less(
      @Nullable Map<String, SortedSet<Ipv4>> of, String who) {
    Map<String, SortedSet<Ipv4>> rest = new TreeMap<>(of == null ? Map.of() : of);
    rest.remove(who);
    return rest.isEmpty() ? null : rest;
  }

  private static Map<String, SortedSet<Ipv4>> more(
      @Nullable Map<String, SortedSet<Ipv4>> of, String who, SortedSet<Ipv4> its) {
    if (of == null) {
      return Map.of(who, its);
    }
    Map<String, SortedSet<Ipv4>> all = new TreeMap<>(of);
    all.put(who, its);
    return all;
  }

  boolean isOf(NetworkState other) {
    return state == other;
  }

  NetworkShape shape() {
    return state.shape();
  }

  /** The container of this node that has the address. */
  Optional<NetworkEndpoint> asking(Ipv4 address) {
    return Optional.ofNullable(here.get(address));
  }

  /**
   * Whether the container of that endpoint is here, too. One that a node's user attached is a task
   * of its own on each network, and has its name in common.
   */
  boolean has(NetworkEndpoint asking) {
    return state.endpoints().contains(asking.task())
        || (asking.service().equals(ServiceId.NONE)
            && asking.names().stream().anyMatch(attachedHere::contains));
  }

  /** Absent if there is no such name here. */
  Optional<List<Ipv4>> find(String name) {
    return addresses
        .find(name)
        .map(of -> of.values().stream().flatMap(SortedSet::stream).sorted().distinct().toList());
  }

  /** The full name of an address; absent if it is no one's. */
  Optional<String> nameOf(Ipv4 address) {
    return pointers.find(address).map(name -> name + "." + shape().name());
  }
}
