package dev.swarm.core.names;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkService;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one service and its tasks are called on a network, or one container of no service.
 *
 * @param addresses by name, in small letters; a name that is known may have none
 * @param pointers names by address
 */
record Called(Map<String, SortedSet<Ipv4>> addresses, Map<Ipv4, String> pointers) {
  private static final String TASKS = "tasks.";

  /** Tasks of a service, which may not be known itself. */
  static Called service(Optional<NetworkService> service, List<NetworkEndpoint> tasks) {
    Called called = new Called(new TreeMap<>(), new TreeMap<>());
    tasks.forEach(called::container);
    Set<String> names = new HashSet<>();
    service.ifPresent(known -> names.add(known.name()));
    tasks.forEach(task -> names.addAll(task.aliases()));
    // Many a service gives its tasks its own name as their host name: it stays the service's.
    names.forEach(name -> called.addresses.remove(name.toLowerCase(Locale.ROOT)));
    Optional<Ipv4> virtualIp = service.flatMap(NetworkService::virtualIp);
    if (service.isPresent()) {
      for (String name : names) {
        called.known(TASKS + name);
        virtualIp.ifPresent(called.known(name)::add);
      }
      virtualIp.ifPresent(ip -> called.pointers.put(ip, service.get().name()));
    }
    for (NetworkEndpoint task : tasks) {
      for (String name : names) {
        called.give(TASKS + name, task);
        if (virtualIp.isEmpty()) {
          called.give(name, task);
        }
      }
    }
    return called;
  }

  /** One that a node's user attached has its aliases to itself. */
  static Called attached(NetworkEndpoint container) {
    Called called = new Called(new TreeMap<>(), new TreeMap<>());
    called.container(container);
    called.give(container.aliases(), container);
    return called;
  }

  private void container(NetworkEndpoint endpoint) {
    give(endpoint.names(), endpoint);
    endpoint.names().stream().findFirst().ifPresent(name -> pointers.put(endpoint.address(), name));
  }

  private void give(Collection<String> names, NetworkEndpoint endpoint) {
    names.forEach(name -> give(name, endpoint));
  }

  private void give(String name, NetworkEndpoint endpoint) {
    SortedSet<Ipv4> of = known(name);
    if (endpoint.serves()) {
      of.add(endpoint.address());
    }
  }

  private SortedSet<Ipv4> known(String name) {
    return addresses.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new TreeSet<>());
  }
}
