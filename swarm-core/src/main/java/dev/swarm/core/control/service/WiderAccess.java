package dev.swarm.core.control.service;

import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.RouteOptions;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.network.route.SiteRoutes;
import java.util.ArrayList;
import java.util.Collection;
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

/** Finds each way in which a new spec admits requests that the swarm denies now. */
final class WiderAccess {
  private static final int LISTED_MAX = 5;

  /**
   * One loosened rule at one address.
   *
   * @param option {@link RouteOption#OPEN} for a new way around the rules
   */
  record Widening(RouteOption option, String text, String address) {}

  private final SpecChange change;
  private final SiteRoutes before;
  private final SiteRoutes after;
  private final List<Widening> found = new ArrayList<>();

  private WiderAccess(SpecChange change) {
    this.change = change;
    before = SiteRoutes.of(change.state(), change.storedSpec());
    after = SiteRoutes.of(change.state(), change.spec());
  }

  static List<Widening> of(SpecChange change) {
    WiderAccess access = new WiderAccess(change);
    for (DomainRoute route : access.after.all().filter(access.after::forwards).toList()) {
      access.paths(route).forEach(path -> access.compare(route, path));
      access.compareWithFormerService(route);
    }
    for (OpenWay way : NewWays.toProtectedPages(change)) {
      access.found.add(
          new Widening(RouteOption.OPEN, way.noun() + " avoids the checks", way.page()));
    }
    return access.found;
  }

  /** Returns one text for each loosened rule, with its addresses. */
  static List<String> describe(List<Widening> widenings) {
    Map<String, Set<String>> addresses = new LinkedHashMap<>();
    for (Widening widening : widenings) {
      addresses.computeIfAbsent(widening.text(), key -> new TreeSet<>()).add(widening.address());
    }
    return addresses.entrySet().stream()
        .map(entry -> "%s at %s".formatted(entry.getKey(), listed(entry.getValue())))
        .toList();
  }

  /** Returns a route's path, and those below it that had routes of their own. */
  private List<String> paths(DomainRoute route) {
    return Stream.concat(Stream.of(route), before.domainFor(route).stream().flatMap(before::on))
        .map(DomainRoute::path)
        .filter(path -> after.receiver(route.domain(), path).equals(Optional.of(route)))
        .toList();
  }

  private void compare(DomainRoute route, String path) {
    RouteOptions now = after.options(route);
    String address = route.domain() + path;
    Optional<DomainRoute> old =
        before
            .domainFor(route)
            .flatMap(domain -> before.receiver(domain, path))
            .filter(before::forwards);
    if (old.isPresent()) {
      compare(before.options(old.get()), now, address);
      return;
    }
    List<RouteOptions> served = before.all().filter(before::forwards).map(before::options).toList();
    if (!served.isEmpty()
        && served.stream().allMatch(RouteOptions::restrictsAccess)
        && !now.restrictsAccess()) {
      compare(served.getFirst(), now, address);
    }
  }

  /** A stack's rollback may create a service again, or move a route back to another. */
  private void compareWithFormerService(DomainRoute route) {
    if (before.on(route.domain()).anyMatch(own -> own.path().equals(route.path()))) {
      return;
    }
    ProtectedRoutes.find(change.state(), route.address())
        .filter(former -> !after.options(route).checks().containsAll(former.getChecksList()))
        .map(former -> "the checks of service %s no longer apply".formatted(former.getService()))
        .ifPresent(text -> found.add(new Widening(RouteOption.OPEN, text, route.address())));
  }

  private void compare(RouteOptions old, RouteOptions now, String address) {
    for (String text : passwordDifferences(old, now)) {
      found.add(new Widening(RouteOption.BASIC_AUTH, text, address));
    }
    clientDifference(old, now)
        .ifPresent(text -> found.add(new Widening(RouteOption.ALLOW, text, address)));
    old.forwardAuth()
        .map(WiderAccess::name)
        .filter(name -> !now.forwardAuth().map(WiderAccess::name).equals(Optional.of(name)))
        .map(name -> name + " no longer checks requests")
        .ifPresent(text -> found.add(new Widening(RouteOption.FORWARD_AUTH, text, address)));
    if (old.needsCredentials()
        && now.needsCredentials()
        && !old.corsPreflight()
        && now.corsPreflight()) {
      found.add(
          new Widening(RouteOption.CORS_PREFLIGHT, "CORS preflights need no credentials", address));
    }
  }

  private static String name(RouteOptions.ForwardAuth endpoint) {
    return endpoint.service() + endpoint.uri();
  }

  private static Optional<String> clientDifference(RouteOptions old, RouteOptions now) {
    if (old.allowed().isEmpty()) {
      return Optional.empty();
    }
    if (now.allowed().isEmpty()) {
      return Optional.of("all client addresses are allowed");
    }
    List<String> added =
        now.allowed().stream().filter(subnet -> !covers(old.allowed(), subnet)).toList();
    return added.isEmpty()
        ? Optional.empty()
        : Optional.of("clients from %s are allowed".formatted(listed(added)));
  }

  private List<String> passwordDifferences(RouteOptions old, RouteOptions now) {
    if (old.passwords().isEmpty()) {
      return List.of();
    }
    if (now.passwords().isEmpty()) {
      return List.of("no password is required");
    }
    Map<String, String> known = old.passwords().get().hashes();
    SortedMap<String, String> changed = new TreeMap<>(now.passwords().get().hashes());
    changed.entrySet().removeAll(known.entrySet());
    List<String> texts = new ArrayList<>();
    users(changed.keySet().stream().filter(user -> !known.containsKey(user)).toList())
        .ifPresent(users -> texts.add(users + " can log in"));
    if (change.origin().restores()) {
      users(changed.keySet().stream().filter(known::containsKey).toList())
          .ifPresent(users -> texts.add(users + " can use an earlier password"));
    }
    return texts;
  }

  private static Optional<String> users(List<String> names) {
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of((names.size() == 1 ? "user " : "users ") + listed(names));
  }

  private static boolean covers(List<String> subnets, String subnet) {
    Subnet inner = Subnet.parse(subnet).orElseThrow();
    return subnets.stream().anyMatch(outer -> Subnet.parse(outer).orElseThrow().contains(inner));
  }

  static String listed(Collection<String> items) {
    String first = items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
    return items.size() > LISTED_MAX
        ? first + " and " + (items.size() - LISTED_MAX) + " more"
        : first;
  }
}
