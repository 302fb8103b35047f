package dev.swarm.core.network.dns;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.store.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The DNS records of one network, and the local containers that may query them. */
final class NetworkDnsZone {
  private final NetworkState state;
  // By name, then by the ID of the service or container that owns the records.
  private final Table<String, Map<String, DnsRecords>> addresses;
  private final Table<Ipv4, String> pointers;
  private final Map<Ipv4, NetworkEndpoint> here = new HashMap<>();
  private final Set<String> attachedHere = new HashSet<>();

  private NetworkDnsZone(
      NetworkState state,
      NodeId self,
      Table<String, Map<String, DnsRecords>> addresses,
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

  static NetworkDnsZone of(NetworkState state, NodeId self) {
    NetworkState empty = NetworkState.of(state.shape());
    return new NetworkDnsZone(empty, self, Table.empty(), Table.empty()).after(state, self);
  }

  /**
   * Returns this zone updated to the network state {@code next}, reusing the DNS records of
   * unchanged services.
   */
  NetworkDnsZone after(NetworkState next, NodeId self) {
    NetworkChange change = NetworkChange.between(state, next);
    Set<ServiceId> services = services(state, next, change);
    Table.Builder<String, Map<String, DnsRecords>> names = addresses.edit();
    Table.Builder<Ipv4, String> owners = pointers.edit();
    recordsByName(state, change, services)
        .forEach((who, dnsRecords) -> {
          dnsRecords.addresses().keySet().forEach(name -> names.compute(name, of -> less(of, who)));
          dnsRecords.pointers().keySet().stream().filter(owners::contains).forEach(owners::remove);
        });
    recordsByName(next, change, services)
        .forEach((who, dnsRecords) -> {
          dnsRecords
              .addresses()
              .keySet()
              .forEach(name -> names.compute(name, of -> more(of, who, dnsRecords)));
          dnsRecords.pointers().forEach(owners::put);
        });
    return new NetworkDnsZone(next, self, names.build(), owners.build());
  }

  /**
   * Builds the DNS records of {@code services} and of the standalone containers in {@code change},
   * keyed by service or task ID.
   */
  private static Map<String, DnsRecords> recordsByName(
      NetworkState state, NetworkChange change, Set<ServiceId> services) {
    Map<String, DnsRecords> recordsByName = new TreeMap<>();
    Map<ServiceId, List<NetworkEndpoint>> tasks = new TreeMap<>();
    services.forEach(service -> tasks.put(service, new ArrayList<>()));
    for (NetworkEndpoint endpoint : state.endpoints().values()) {
      List<NetworkEndpoint> of = tasks.get(endpoint.service());
      if (of != null) {
        of.add(endpoint);
      }
    }
    tasks.forEach((service, its) -> {
      if (!its.isEmpty() || state.services().contains(service)) {
        recordsByName.put(service.value(), DnsRecords.service(state.services().find(service), its));
      }
    });
    for (TaskId task : change.endpoints().keySet()) {
      NetworkEndpoint endpoint = state.endpoints().get(task);
      if (endpoint != null && endpoint.service().equals(ServiceId.NONE)) {
        recordsByName.put(task.value(), DnsRecords.attached(endpoint));
      }
    }
    return recordsByName;
  }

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

  private static @Nullable Map<String, DnsRecords> less(
      @Nullable Map<String, DnsRecords> of, String who) {
    Map<String, DnsRecords> rest = new TreeMap<>(of == null ? Map.of() : of);
    rest.remove(who);
    return rest.isEmpty() ? null : rest;
  }

  private static Map<String, DnsRecords> more(
      @Nullable Map<String, DnsRecords> of, String who, DnsRecords its) {
    if (of == null) {
      return Map.of(who, its);
    }
    Map<String, DnsRecords> all = new TreeMap<>(of);
    all.put(who, its);
    return all;
  }

  boolean isOf(NetworkState other) {
    return state == other;
  }

  NetworkShape shape() {
    return state.shape();
  }

  /** Returns the endpoint of the container on this node that has this IP address. */
  Optional<NetworkEndpoint> asking(Ipv4 address) {
    return Optional.ofNullable(here.get(address));
  }

  /**
   * Whether the container that sent a DNS query is attached to this zone's network. A standalone
   * container is a separate task on each network, so it is matched by name.
   */
  boolean has(NetworkEndpoint asking) {
    return state.endpoints().contains(asking.task())
        || (asking.service().equals(ServiceId.NONE)
            && asking.names().stream().anyMatch(attachedHere::contains));
  }

  /** Returns the records of the services and containers that have a name on this network. */
  Collection<DnsRecords> holders(String name) {
    return addresses.getOrDefault(name, Map.of()).values();
  }

  /**
   * Returns the caller's address if it is a service's only replica and asks for a name of that
   * service. A program can listen on this address, but not on a VIP.
   */
  Optional<Ipv4> ownAddress(NetworkEndpoint asking, String name) {
    NetworkEndpoint endpoint = state.endpoints().get(asking.task());
    if (endpoint == null) {
      return Optional.empty();
    }
    DnsRecords own = addresses.getOrDefault(name, Map.of()).get(endpoint.service().value());
    return own != null && own.ownNames().contains(name)
        ? Optional.of(endpoint.address())
        : Optional.empty();
  }

  /**
   * Returns a task's stack. Without an alias, the first underscore in its service's name ends it.
   */
  Optional<String> stackOf(NetworkEndpoint asking) {
    return state
        .services()
        .find(asking.service())
        .map(service -> {
          String name = service.name().toLowerCase(Locale.ROOT);
          String stack =
              DnsRecords.stackOf(name, state.endpoints().find(asking.task()).stream().toList());
          return stack.isEmpty() ? name.substring(0, Math.max(0, name.indexOf('_'))) : stack;
        });
  }

  /** Returns {@code name.network} for an address, or empty if the address has no name. */
  Optional<String> nameOf(Ipv4 address) {
    return pointers.find(address).map(name -> name + "." + shape().name());
  }
}
