package dev.swarm.core.model.spec;

import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the port of each route that omits it, and writes the port into the service's label. A
 * stored route without a port therefore always means port 80.
 */
public final class RoutePorts {
  /**
   * Carries the ports of {@code expose} and of the image in a request. A service never stores it.
   */
  private static final String EXPOSED_LABEL = "swarm.compose.exposed-ports";

  private static final int DEFAULT_PORT = 80;
  private static final int EXPOSED_MAX = 64;

  /** The ports of SSH and HTTPS. A service that exposes one often has port 80 too. */
  private static final Set<Integer> NOT_HTTP = Set.of(22, 443);

  private static final Pattern TCP_PORTS =
      Pattern.compile("(?i)(\\d{1,5})(?:-(\\d{1,5}))?(?:/tcp)?");

  private final ServiceSpec spec;
  private final List<DomainRoute> storedRoutes;
  private final List<DomainRoute> storedWithoutPort;
  private final Consumer<String> warn;
  private final SortedSet<Integer> published = new TreeSet<>();
  private final SortedSet<Integer> exposed = new TreeSet<>();

  private RoutePorts(ServiceSpec spec, ServiceSpec stored, Consumer<String> warn) {
    this.spec = spec;
    this.warn = warn;
    storedRoutes = DomainRoute.of(stored);
    storedWithoutPort = withoutPort(stored);
    spec.getEndpoint().getPortsList().stream()
        .filter(port -> port.getProtocol() == PortConfig.Protocol.TCP)
        .map(port -> port.getTargetPort() == 0 ? port.getPublishedPort() : port.getTargetPort())
        .filter(RoutePorts::canBeHttp)
        .forEach(published::add);
    exposed.addAll(published);
    exposed.addAll(parse(labelled(spec)));
  }

  /** Returns the ports that could serve HTTP, from entries such as 8000/tcp or 8000-8010. */
  public static List<Integer> parse(Stream<String> entries) {
    return entries
        .map(TCP_PORTS::matcher)
        .filter(Matcher::matches)
        .flatMapToInt(range ->
            IntStream.rangeClosed(
                    Integer.parseInt(range.group(1)),
                    Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)))
                .limit(EXPOSED_MAX))
        .filter(RoutePorts::canBeHttp)
        .distinct()
        .limit(EXPOSED_MAX)
        .boxed()
        .toList();
  }

  /** Adds exposed ports to a request, if one of its routes omits the port. */
  public static void expose(ServiceSpec.Builder spec, List<Integer> ports) {
    if (!ports.isEmpty() && !withoutPort(spec.build()).isEmpty()) {
      String all =
          Stream.concat(labelled(spec.build()), ports.stream().map(String::valueOf))
              .collect(Collectors.joining(","));
      spec.getAnnotationsBuilder().putLabels(EXPOSED_LABEL, all);
    }
  }

  /**
   * Returns the spec to store. Resolving the result again changes nothing.
   *
   * @param stored the default instance for a new service
   */
  public static ServiceSpec resolve(ServiceSpec spec, ServiceSpec stored, Consumer<String> warn) {
    if (withoutPort(spec).isEmpty()) {
      return spec;
    }
    List<String> entries = DomainRoute.entries(spec);
    List<String> resolved =
        entries.stream().map(new RoutePorts(spec, stored, warn)::complete).toList();
    ServiceSpec.Builder result = spec.toBuilder();
    result.getAnnotationsBuilder().removeLabels(EXPOSED_LABEL);
    if (!resolved.equals(entries)) {
      // A repeated --domain-add yields the stored entry a second time.
      result
          .getAnnotationsBuilder()
          .putLabels(DomainRoute.LABEL, String.join(",", new LinkedHashSet<>(resolved)));
    }
    return result.build();
  }

  private String complete(String entry) {
    DomainRoute route = withoutPort(entry).orElse(null);
    if (route == null || storedWithoutPort.contains(route)) {
      return entry;
    }
    int port = choose(route);
    // Admission resolves a deploy's spec again, and knows only the published ports.
    boolean implied =
        port == DEFAULT_PORT && (published.isEmpty() || published.contains(DEFAULT_PORT));
    return implied ? entry : entry + ":" + port;
  }

  private int choose(DomainRoute route) {
    Optional<Integer> current =
        storedRoutes.stream()
            .filter(old -> old.domain().equals(route.domain()) && old.path().equals(route.path()))
            .map(DomainRoute::port)
            .findFirst();
    if (current.filter(port -> port == DEFAULT_PORT || exposed.contains(port)).isPresent()) {
      return current.orElseThrow();
    }
    if (exposed.contains(DEFAULT_PORT)
        || storedRoutes.stream().anyMatch(old -> old.port() == DEFAULT_PORT)
        || exposed.isEmpty()) {
      current.ifPresent(port -> report(route, "80 instead of " + port));
      return DEFAULT_PORT;
    }
    if (exposed.size() > 1) {
      report(route, "80, because the service exposes several ports");
      return DEFAULT_PORT;
    }
    report(route, exposed.first() + ", which the service exposes");
    return exposed.first();
  }

  private void report(DomainRoute route, String port) {
    warn.accept(
        "route %1$s of service %2$s uses port %3$s; to choose another, write %1$s:PORT"
            .formatted(route.domain() + route.path(), spec.getAnnotations().getName(), port));
  }

  private static boolean canBeHttp(int port) {
    return port > 0 && port <= 65_535 && !NOT_HTTP.contains(port);
  }

  private static Stream<String> labelled(ServiceSpec spec) {
    return Stream.of(spec.getAnnotations().getLabelsOrDefault(EXPOSED_LABEL, "").split(","))
        .filter(port -> !port.isEmpty());
  }

  private static List<DomainRoute> withoutPort(ServiceSpec spec) {
    return DomainRoute.entries(spec).stream()
        .flatMap(entry -> withoutPort(entry).stream())
        .toList();
  }

  private static Optional<DomainRoute> withoutPort(String entry) {
    return entry.contains(":") ? Optional.empty() : DomainRoute.parse(entry);
  }
}
