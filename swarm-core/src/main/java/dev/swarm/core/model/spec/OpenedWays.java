package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and extends the label of {@link RouteOption#OPEN}: the published ports and the routes
 * through which the owner lets requests reach a protected page without its checks.
 */
public final class OpenedWays {
  private static final Pattern PORT = Pattern.compile("([1-9]\\d{0,4})(?:/tcp)?");

  private OpenedWays() {}

  /** Returns each port as its number, and each route as {@code DOMAIN[/PATH]}. */
  public static SortedSet<String> of(ServiceSpec spec) {
    return entries(spec.getAnnotations().getLabelsOrDefault(RouteOption.OPEN.label(), ""))
        .flatMap(entry -> parse(entry).stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static boolean isValid(String value) {
    return entries(value).allMatch(entry -> parse(entry).isPresent());
  }

  private static Stream<String> entries(String value) {
    return Stream.of(value.split("[,\\s]+", -1)).filter(entry -> !entry.isEmpty());
  }

  private static Optional<String> parse(String entry) {
    Matcher port = PORT.matcher(entry);
    return port.matches()
        ? Optional.of(port.group(1))
        : DomainRoute.parse(entry).map(DomainRoute::address);
  }

  /** Returns the label's value that opens {@code more} too. */
  public static String valueWith(ServiceSpec spec, Collection<String> more) {
    SortedSet<String> all = of(spec);
    all.addAll(more);
    return String.join(",", all);
  }

  /** Returns the command that opens {@code more} too. */
  public static String command(ServiceSpec spec, Collection<String> more) {
    return "swarm service update --label-add %s=%s %s"
        .formatted(
            RouteOption.OPEN.label(), valueWith(spec, more), spec.getAnnotations().getName());
  }
}
