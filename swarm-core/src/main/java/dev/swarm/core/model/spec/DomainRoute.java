package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One entry of a service's {@link #LABEL}: the requests that the HTTPS proxy sends to it.
 *
 * @param domain a name, or a wildcard such as {@code *.example.com}
 * @param path a prefix such as {@code /api}; empty for all paths
 */
public record DomainRoute(String domain, String path, int port) {
  public static final String LABEL = "dev.swarm.domain";
  public static final String SYNTAX =
      "DOMAIN[/PATH][:PORT], such as shop.example.com:8000 or shop.example.com/api:9000";

  private static final int ENTRY_CHARS_MAX = 400;
  private static final Pattern DOMAIN =
      Pattern.compile(
          "(?=.{1,253}$)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z](?:[a-z0-9-]{0,61}[a-z0-9])");
  private static final Pattern ENTRY =
      Pattern.compile(
          "((?:\\*\\.)?[A-Za-z0-9.-]+)((?:/(?!\\.\\.?(?:[/:]|$))[\\w.~-]+)*)/?(?::([1-9]\\d{0,4}))?");

  /** Whether a label's key is {@link #LABEL} or that of a route option. */
  public static boolean isRouteLabel(String key) {
    return key.equals(LABEL) || key.startsWith(LABEL + ".");
  }

  /** Returns the labels that define a service's routes and their options. */
  public static SortedMap<String, String> labels(Annotations service) {
    SortedMap<String, String> labels = new TreeMap<>(service.getLabelsMap());
    labels.keySet().removeIf(key -> !isRouteLabel(key));
    return labels;
  }

  public static boolean isDomain(String name) {
    return DOMAIN.matcher(name).matches();
  }

  /** Returns empty for a malformed entry. Domains and paths are case-insensitive. */
  public static Optional<DomainRoute> parse(String entry) {
    Matcher parts = ENTRY.matcher(entry);
    if (entry.length() > ENTRY_CHARS_MAX || !parts.matches()) {
      return Optional.empty();
    }
    int port = parts.group(3) == null ? 80 : Integer.parseInt(parts.group(3));
    return Optional.of(
            new DomainRoute(
                parts.group(1).toLowerCase(Locale.ROOT),
                parts.group(2).toLowerCase(Locale.ROOT),
                port))
        .filter(route -> (isDomain(route.domain) || route.isWildcard()) && port <= 65_535);
  }

  public boolean isWildcard() {
    return DomainWildcards.isWildcard(domain);
  }

  /** Returns {@code DOMAIN[/PATH]}. */
  public String address() {
    return domain + path;
  }

  /** Whether {@code other} is this route's path, or is below it. */
  public boolean coversPath(String other) {
    return other.startsWith(path)
        && (other.length() == path.length() || other.charAt(path.length()) == '/');
  }

  /** Whether an option whose key has {@code scope} after its {@code @} applies to this route. */
  public boolean isIn(String scope) {
    return scope.isEmpty() || (address() + "/").startsWith(scope + "/");
  }

  public static List<String> entries(ServiceSpec spec) {
    String label = spec.getAnnotations().getLabelsOrDefault(LABEL, "");
    return label.isEmpty()
        ? List.of()
        : Stream.of(label.split(",", -1)).map(String::strip).toList();
  }

  /** Skips malformed entries, which a service from an older release may have. */
  public static List<DomainRoute> of(ServiceSpec spec) {
    return entries(spec).stream().flatMap(entry -> parse(entry).stream()).toList();
  }
}
