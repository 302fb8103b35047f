package dev.swarm.core.control.service;

import dev.swarm.core.net.Subnet;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.PasswordFile;
import dev.swarm.core.spec.RouteOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
  private final Map<DomainRoute, RouteOptions> before;
  private final Map<DomainRoute, RouteOptions> after;

  private WiderAccess(SpecChange change, boolean namesUsers) {
    this.change = change;
    this.namesUsers = namesUsers;
    before =
        change
            .old()
            .map(old -> RouteOptionAdmission.served(change.state(), old.spec()))
            .orElse(Map.of());
    after =
        before.isEmpty() ? Map.of() : RouteOptionAdmission.served(change.state(), change.spec());
  }

  static void warn(SpecChange change) {
    String service = change.spec().getAnnotations().getName();
    new WiderAccess(change, true)
        .describe()
        .forEach(text -> change.warn("access to service %s widens: %s".formatted(service, text)));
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
    Stream.concat(before.keySet().stream(), after.keySet().stream())
        .forEach(
            route ->
                differences(route)
                    .forEach(
                        text ->
                            addresses
                                .computeIfAbsent(text, key -> new TreeSet<>())
                                .add(route.address())));
    return addresses.entrySet().stream()
        .map(entry -> "%s at %s".formatted(entry.getKey(), listed(entry.getValue())));
  }

  private List<String> differences(DomainRoute route) {
    RouteOptions now = forwarding(after, route).orElse(null);
    if (now == null) {
      return List.of();
    }
    Optional<RouteOptions> old = forwarding(before, route);
    if (old.isPresent()) {
      return differences(old.get(), now);
    }
    boolean wasClosed =
        before.values().stream()
            .allMatch(options -> options.restrictsAccess() || options.redirect().isPresent());
    return wasClosed
            && !now.restrictsAccess()
            && before.values().stream().anyMatch(RouteOptions::restrictsAccess)
        ? List.of("there is no restriction")
        : List.of();
  }

  /** Returns the options with which the service gets the requests for a route's address. */
  private static Optional<RouteOptions> forwarding(
      Map<DomainRoute, RouteOptions> routes, DomainRoute wanted) {
    return routes.keySet().stream()
        .filter(route -> route.domain().equals(wanted.domain()) && route.coversPath(wanted.path()))
        .max(Comparator.comparing(DomainRoute::path))
        .map(routes::get)
        .filter(options -> options.redirect().isEmpty());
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
        .filter(endpoint -> !now.forwardAuth().equals(Optional.of(endpoint)))
        .ifPresent(
            endpoint ->
                found.add(
                    "%s:%d%s no longer checks requests"
                        .formatted(endpoint.service(), endpoint.port(), endpoint.uri())));
    if (old.needsCredentials()
        && now.needsCredentials()
        && !old.corsPreflight()
        && now.corsPreflight()) {
      found.add("CORS preflights need no credentials");
    }
    return found;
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
