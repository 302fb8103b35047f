package dev.swarm.core.network.dns;

import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The DNS records of one service and its tasks, or of one standalone container, on one network.
 *
 * @param service the lower-case name of the service; empty if unknown
 * @param stack the lower-case name of its stack; empty if it has none
 * @param isIdle whether the service has no tasks
 * @param ownNames the lower-case names by which a service's only replica finds itself
 * @param addresses the A records by lower-case name; a known name may have none
 * @param pointers the PTR records by address
 */
record DnsRecords(
    String service,
    String stack,
    boolean isIdle,
    Set<String> ownNames,
    Map<String, SortedSet<Ipv4>> addresses,
    Map<Ipv4, String> pointers) {
  private static final String TASKS = "tasks.";

  /**
   * Builds the DNS records for a service's name and aliases, for {@code tasks.<name>}, and for each
   * task. {@code service} is empty if only the tasks are known.
   */
  static DnsRecords service(Optional<NetworkService> service, List<NetworkEndpoint> tasks) {
    String fullName = service.map(known -> known.name().toLowerCase(Locale.ROOT)).orElse("");
    DnsRecords dnsRecords =
        new DnsRecords(
            fullName,
            stackOf(fullName, tasks),
            tasks.isEmpty(),
            new HashSet<>(),
            new TreeMap<>(),
            new TreeMap<>());
    tasks.forEach(dnsRecords::container);
    Set<String> names = new HashSet<>();
    service.ifPresent(known -> names.add(known.name()));
    tasks.forEach(task -> names.addAll(task.aliases()));
    // Many services use their own name as their tasks' hostname; the name still resolves to the
    // service.
    names.forEach(name -> dnsRecords.addresses.remove(name.toLowerCase(Locale.ROOT)));
    if (isOneReplica(tasks)) {
      names.forEach(name -> dnsRecords.ownNames.add(name.toLowerCase(Locale.ROOT)));
    }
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

  /** A replica has two tasks while one replaces the other. */
  private static boolean isOneReplica(List<NetworkEndpoint> tasks) {
    return tasks.stream()
            .filter(task -> !task.draining())
            .map(task -> task.replica().orElseGet(() -> task.task().value()))
            .distinct()
            .limit(2)
            .count()
        < 2;
  }

  /** Returns the records of a standalone container, whose aliases resolve to its own address. */
  static DnsRecords attached(NetworkEndpoint container) {
    DnsRecords dnsRecords =
        new DnsRecords("", "", false, Set.of(), new TreeMap<>(), new TreeMap<>());
    dnsRecords.container(container);
    dnsRecords.give(container.aliases(), container);
    return dnsRecords;
  }

  /**
   * Networks carry no labels, but a deploy gives service {@code STACK_NAME} the alias {@code NAME}.
   */
  static String stackOf(String service, List<NetworkEndpoint> tasks) {
    List<String> aliases =
        tasks.stream().flatMap(task -> task.aliases().stream()).distinct().toList();
    for (int end = service.indexOf('_'); end > 0; end = service.indexOf('_', end + 1)) {
      String stack = service.substring(0, end);
      if (aliases.stream()
          .anyMatch(alias -> ServiceNames.fullName(stack, alias).equalsIgnoreCase(service))) {
        return stack;
      }
    }
    return "";
  }

  /** Returns the name that a short name, with or without {@code tasks.}, stands for in a stack. */
  static String fullName(String stack, String name) {
    return ServiceNames.fullName(stack, withoutTasks(name));
  }

  private static String withoutTasks(String name) {
    return name.startsWith(TASKS) ? name.substring(TASKS.length()) : name;
  }

  /** How well a holder of a name answers a caller, best first. */
  enum Rank {
    OWN_STACK,
    OTHER,
    SHORT_NAME_IN_OTHER_STACK
  }

  Rank rank(String name, String callersStack) {
    if (!stack.isEmpty() && stack.equals(callersStack)) {
      return Rank.OWN_STACK;
    }
    boolean isShortName =
        service.endsWith("_" + withoutTasks(name)) || service.equals(fullName(stack, name));
    return isShortName ? Rank.SHORT_NAME_IN_OTHER_STACK : Rank.OTHER;
  }

  Stream<Ipv4> addressesOf(String name) {
    return addresses.getOrDefault(name, Collections.emptySortedSet()).stream();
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
    return addresses.computeIfAbsent(name.toLowerCase(Locale.ROOT), key -> new TreeSet<>());
  }
}
