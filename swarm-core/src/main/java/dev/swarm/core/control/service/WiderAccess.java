package dev.swarm.core.control.service;

import dev.swarm.core.model.Service;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.route.internal.SiteRoutes;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.DomainWildcards;
import dev.swarm.core.spec.PasswordFile;
import dev.swarm.core.spec.RouteOptions;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names each way in which a new spec admits requests that the stored one denies. */
final class WiderAccess {
  private static final int LISTED_MAX = 5;

  private final SpecChange change;
  private final boolean namesUsers;
  private final SiteRoutes before;
  private final SiteRoutes after;

  private WiderAccess(SpecChange change, boolean namesUsers) {
    this.change = change;
    this.namesUsers = namesUsers;
    Map<DomainRoute, RouteOptions> stored =
        change
            .old()
            .map(old -> RouteOptionAdmission.served(change.state(), old.spec()))
            .orElse(Map.of());
    before = new SiteRoutes(stored);
    after =
        new SiteRoutes(
            stored.isEmpty()
                ? Map.of()
                : RouteOptionAdmission.served(change.state(), change.spec()));
  }

  static void warn(SpecChange change) {
    String service = change.spec().getAnnotations().getName();
    new WiderAccess(change, true)
        .describe()
        .forEach(text -> change.warn("access to service %s widens: %s".formatted(service, text)));
    change
        .old()
        .filter(old -> !DomainRoute.of(old.spec()).equals(DomainRoute.of(change.spec())))
        .ifPresent(
            old ->
                handedOver(change.state(), old, DomainRoute.of(change.spec()))
                    .forEach(change::warn));
  }

  /**
   * Names the restricted routes of {@code old} whose requests then go to another service's open
   * route.
   *
   * @param remaining the routes that the service keeps
   */
  static List<String> handedOver(Snapshot state, Service old, List<DomainRoute> remaining) {
    SiteRoutes before = new SiteRoutes(RouteOptionAdmission.served(state, old.spec()));
    List<DomainRoute> restricted =
        before.all().filter(route -> before.options(route).restrictsAccess()).toList();
    if (restricted.isEmpty()) {
      return List.of();
    }
    Map<DomainRoute, RouteOptions> all = new HashMap<>();
    state.services().stream()
        .filter(other -> !other.id().equals(old.id()))
        .forEach(other -> all.putAll(RouteOptionAdmission.served(state, other.spec())));
    remaining.forEach(route -> all.put(route, RouteOptions.NONE));
    SiteRoutes after = new SiteRoutes(all);
    List<String> warnings = new ArrayList<>();
    for (DomainRoute route : restricted) {
      String domain =
          after.on(route.domain()).findAny().isPresent()
              ? route.domain()
              : DomainWildcards.covering(route.domain());
      after
          .receiver(domain, route.path())
          .filter(receiver -> !remaining.contains(receiver) && after.forwards(receiver))
          .filter(receiver -> !after.options(receiver).restrictsAccess())
          .ifPresent(
              receiver ->
                  warnings.add(
                      "access to %s widens: without the route of service %s, its requests go to the open route %s"
                          .formatted(route.address(), old.name(), receiver.address())));
    }
    return warnings;
  }

  /** Returns a prefix for a rollback's status, which viewers can read. */
  static String inStatus(SpecChange change) {
    return new WiderAccess(change, false)
        .describe()
        .map(text -> "access widens: " + text + "; ")
        .collect(Collectors.joining());
  }

  private Stream<String> describe() {
    Map<String, Set<String>> addresses = new LinkedHashMap<>();
    for (DomainRoute route : after.all().filter(after::forwards).toList()) {
      for (String path : paths(route)) {
        for (String text : differences(route, path)) {
          addresses.computeIfAbsent(text, key -> new TreeSet<>()).add(route.domain() + path);
        }
      }
    }
    return addresses.entrySet().stream()
        .map(entry -> "%s at %s".formatted(entry.getKey(), listed(entry.getValue())));
  }

  /** Returns a route's path, and those below it that had routes of their own. */
  private List<String> paths(DomainRoute route) {
    return Stream.concat(Stream.of(route), before.domainFor(route).stream().flatMap(before::on))
        .map(DomainRoute::path)
        .filter(path -> after.receiver(route.domain(), path).equals(Optional.of(route)))
        .toList();
  }

  private List<String> differences(DomainRoute route, String path) {
    RouteOptions now = after.options(route);
    Optional<DomainRoute> old =
        before
            .domainFor(route)
            .flatMap(domain -> before.receiver(domain, path))
            .filter(before::forwards);
    if (old.isPresent()) {
      return differences(before.options(old.get()), now);
    }
    List<RouteOptions> served = before.all().filter(before::forwards).map(before::options).toList();
    return !served.isEmpty()
            && served.stream().allMatch(RouteOptions::restrictsAccess)
            && !now.restrictsAccess()
        ? List.of("there is no restriction")
        : List.of();
  }

  private List<String> differences(RouteOptions old, RouteOptions now) {
    List<String> found = new ArrayList<>();
    old.passwords().ifPresent(file -> comparePasswords(file, now.passwords(), found));
    if (!old.allowed().isEmpty()) {
      List<String> added =
          now.allowed().stream().filter(subnet -> !covers(old.allowed(), subnet)).toList();
      if (now.allowed().isEmpty()) {
        found.add("all client addresses are allowed");
      } else if (!added.isEmpty()) {
        found.add("clients from %s are allowed".formatted(listed(added)));
      }
    }
    old.forwardAuth()
        .map(WiderAccess::name)
        .filter(name -> !now.forwardAuth().map(WiderAccess::name).equals(Optional.of(name)))
        .ifPresent(name -> found.add(name + " no longer checks requests"));
    if (old.needsCredentials()
        && now.needsCredentials()
        && !old.corsPreflight()
        && now.corsPreflight()) {
      found.add("CORS preflights need no credentials");
    }
    return found;
  }

  private static String name(RouteOptions.ForwardAuth endpoint) {
    return endpoint.service() + endpoint.uri();
  }

  private void comparePasswords(PasswordFile old, Optional<PasswordFile> now, List<String> found) {
    if (now.isEmpty()) {
      found.add("no password is required");
      return;
    }
    SortedMap<String, String> changed = new TreeMap<>(now.get().hashes());
    changed.entrySet().removeAll(old.hashes().entrySet());
    Map<Boolean, List<String>> known =
        changed.keySet().stream().collect(Collectors.partitioningBy(old.hashes()::containsKey));
    users(known.getOrDefault(false, List.of()))
        .ifPresent(users -> found.add(users + " can log in"));
    if (change.origin().restores()) {
      users(known.getOrDefault(true, List.of()))
          .ifPresent(users -> found.add(users + " can use an earlier password"));
    }
  }

  private Optional<String> users(List<String> names) {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String noun = names.size() == 1 ? "user" : "users";
    return Optional.of(namesUsers ? noun + " " + listed(names) : names.size() + " " + noun);
  }

  private static boolean covers(List<String> subnets, String subnet) {
    Subnet inner = Subnet.parse(subnet).orElseThrow();
    return subnets.stream().anyMatch(outer -> Subnet.parse(outer).orElseThrow().contains(inner));
  }

  private static String listed(Collection<String> items) {
    String first = items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
    return items.size() > LISTED_MAX
        ? first + " and " + (items.size() - LISTED_MAX) + " more"
        : first;
  }
}
