package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.Nearest;
import dev.swarm.core.base.text.Printable;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A label that was meant to protect a service's routes, but is misspelled or is set on the
 * containers. The proxy does not serve the routes that the label would cover.
 *
 * @param scope the route after the key's {@code @}; empty if the label concerns all routes
 */
public record StrayAccessLabel(
    String key, boolean isOnContainers, RouteOption meant, String scope) {
  /** Also the prefixes that people write by mistake, without punctuation. */
  private static final List<String> PREFIXES = List.of("devswarmdomain", "devswarm", "swarmdomain");

  /** Returns none for a service without routes, which the proxy does not serve anyway. */
  public static List<StrayAccessLabel> of(ServiceSpec spec) {
    List<DomainRoute> routes = DomainRoute.of(spec);
    if (routes.isEmpty()) {
      return List.of();
    }
    Map<String, String> own = new TreeMap<>(spec.getAnnotations().getLabelsMap());
    Map<String, String> containers = new TreeMap<>(spec.getTask().getContainer().getLabelsMap());
    containers.keySet().removeAll(own.keySet());
    own.keySet().removeIf(key -> RouteOption.of(key).isPresent());
    return Stream.concat(among(own, false, routes), among(containers, true, routes)).toList();
  }

  private static Stream<StrayAccessLabel> among(
      Map<String, String> labels, boolean isOnContainers, List<DomainRoute> routes) {
    List<StrayAccessLabel> found = new ArrayList<>();
    labels.forEach((key, value) -> {
      String[] parts = key.split("@", 2);
      Optional<RouteOption> meant = meant(parts[0]);
      if (meant.isPresent() && !value.strip().equalsIgnoreCase("false")) {
        String scope = parts.length == 1 ? "" : scope(parts[1], routes);
        found.add(new StrayAccessLabel(key, isOnContainers, meant.get(), scope));
      }
    });
    return found.stream();
  }

  private static Optional<RouteOption> meant(String name) {
    String written = Nearest.letters(name);
    for (RouteOption option : RouteOption.CHECKS) {
      for (String prefix : PREFIXES) {
        String label =
            prefix + Nearest.letters(option.label().substring(RouteOption.PREFIX.length()));
        if (written.startsWith(label) || Nearest.isTypo(written, label)) {
          return Optional.of(option);
        }
      }
    }
    return Optional.empty();
  }

  /** A scope that is not one of the routes may be misspelled too, so it could mean any of them. */
  private static String scope(String text, List<DomainRoute> routes) {
    return DomainRoute.parse(text)
        .map(DomainRoute::address)
        .filter(scope -> routes.stream().anyMatch(route -> route.address().equals(scope)))
        .orElse("");
  }

  public boolean covers(DomainRoute route) {
    return route.isIn(scope);
  }

  /** Returns the cause and the remedy. */
  public String describe() {
    return "the access label %s has no effect%s: replace it with %s%s on the service (deploy.labels, or --label)"
        .formatted(
            "%.200s".formatted(Printable.of(key)),
            isOnContainers ? " on the containers" : "",
            meant.label(),
            scope.isEmpty() ? "" : "@" + scope);
  }
}
