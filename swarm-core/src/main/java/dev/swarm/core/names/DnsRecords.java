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
 * The DNS records of one service and its tasks, or of one standalone container, on one network.
 *
 * @param addresses the A records by lower-case name; a known name may have none
 * @param pointers the PTR records by address
 */
record DnsRecords(Map<String, SortedSet<Ipv4>> addresses, Map<Ipv4, String> pointers) {
  private static final String TASKS = "tasks.";

  /**
   * Builds the DNS records for a service's name and aliases, for {@code tasks.<name>}, and for each
   * task. {@code service} is empty if only the tasks are known.
   */
  static DnsRecords service(Optional<NetworkService> service, List<NetworkEndpoint> tasks) {
    DnsRecords dnsRecords = new DnsRecords(new TreeMap<>(), new TreeMap<>());
    tasks.forEach(dnsRecords::container);
    Set<String> names = new HashSet<>();
    service.ifPresent(known -> names.add(known.name()));
    tasks.forEach(task -> names.addAll(task.aliases()));
    // Many services use their own name as their tasks' hostname; the name still resolves to the
    // service.
    names.forEach(name -> dnsRecords.addresses.remove(name.toLowerCase(Locale.ROOT)));
    Optional<Ipv4> virtualIp = service.flatMap(NetworkService::virtualIp);
    if (service.isPresent()) {
      for (String name : names) {
        dnsRecords.known(TASKS + name);
        virtualIp.ifPresent(dnsRecords.known(name)::add);
      }
      virtualIp.ifPresent(ip -> dnsRecords.pointers.put(ip, service.get().name()));
    }
    for (NetworkEndpoint task : tasks) {
      for (String name : names) {
        dnsRecords.give(TASKS + name, task);
        if (virtualIp.isEmpty()) {
          dnsRecords.give(name, task);
        }
      }
    }
    return dnsRecords;
  }

  /** Returns the records of a standalone container, whose aliases resolve to its own address. */
  static DnsRecords attached(NetworkEndpoint container) {
    DnsRecords dnsRecords = new DnsRecords(new TreeMap<>(), new TreeMap<>());
    dnsRecords.container(container);
    dnsRecords.give(container.aliases(), container);
    return dnsRecords;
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
