package dev.swarm.core.model.spec;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a service's {@link RouteOption} labels. No accepted value has a brace, so none can be a
 * Caddy placeholder.
 */
public final class RouteOptionParser {
  private static final int LABELS_MAX = 100;
  private static final int VALUE_CHARS_MAX = 8000;
  private static final int SERVICE_KIB_MAX = 64;
  private static final Set<String> FRAMING_HEADERS =
      Set.of("connection", "content-encoding", "content-length", "transfer-encoding", "upgrade");

  private static final Pattern FORWARD_AUTH =
      Pattern.compile(
          "(?:http://)?([A-Za-z0-9][\\w-]{0,62})(?::([1-9]\\d{0,4}))?(/[\\w.~/%?=&:@,+-]{0,400})?");

  private final ServiceSpec spec;
  private final Function<String, Optional<ByteString>> secrets;
  private final Map<DomainRoute, RouteOptions> routes = new LinkedHashMap<>();

  /** {@code name} is the key without its route. {@code scope} is empty for all routes. */
  private record Label(RouteOption option, String key, String name, String scope, String value) {

    /** Returns the path that the label names, or else the route's. */
    String pathFor(DomainRoute route) {
      return scope.contains("/") ? scope.substring(scope.indexOf('/')) : route.path();
    }

    boolean isFalse() {
      return value.equalsIgnoreCase("false");
    }

    /** Does not quote the value, which may be a password hash that belongs in a secret. */
    RouteOptionException invalidValue() {
      return invalid(key, "its value must be " + option.syntax());
    }
  }

  private RouteOptionParser(ServiceSpec spec, Function<String, Optional<ByteString>> secrets) {
    this.spec = spec;
    this.secrets = secrets;
    DomainRoute.of(spec).forEach(route -> routes.put(route, new RouteOptions()));
  }

  /**
   * Returns the options of each of the service's routes. Skips unknown options, which a service
   * from an older release may have.
   *
   * @param secrets finds a secret's data by its ID
   */
  public static Map<DomainRoute, RouteOptions> parse(
      ServiceSpec spec, Function<String, Optional<ByteString>> secrets)
      throws RouteOptionException {
    return new RouteOptionParser(spec, secrets).parse();
  }

  private Map<DomainRoute, RouteOptions> parse() throws RouteOptionException {
    Set<String> seen = new HashSet<>();
    for (Label label : labels()) {
      if (!seen.add(label.name.toLowerCase(Locale.ROOT) + "@" + label.scope)) {
        throw invalid(label.key, "another label sets the same option; remove one of them");
      }
      if (label.value.length() > VALUE_CHARS_MAX) {
        throw invalid(label.key, "its value has over %d characters".formatted(VALUE_CHARS_MAX));
      }
      BiConsumer<DomainRoute, RouteOptions> setter = setter(label);
      routes.forEach((route, options) -> {
        if (route.isIn(label.scope)) {
          setter.accept(route, options);
        }
      });
    }
    if (configBytes(routes) > SERVICE_KIB_MAX << 10) {
      throw new RouteOptionException(
          "the route options need over %d KiB in the proxy's configuration: use fewer routes, users, addresses or headers"
              .formatted(SERVICE_KIB_MAX));
    }
    return routes;
  }

  /** Returns an upper limit of what the options add to the proxy's configuration. */
  public static int configBytes(Map<DomainRoute, RouteOptions> routes) {
    return routes.entrySet().stream()
        .mapToInt(route -> route.getValue().configBytes(route.getKey()))
        .sum();
  }

  /** Returns the label for the longest path last, so that it overrides the others. */
  private List<Label> labels() throws RouteOptionException {
    List<Label> labels = new ArrayList<>();
    for (Map.Entry<String, String> label : RouteOption.labels(spec).entrySet()) {
      String key = label.getKey();
      Optional<RouteOption> option = RouteOption.of(key);
      if (option.isPresent()) {
        String[] parts = key.split("@", 2);
        String scope = parts.length == 1 ? "" : scope(key, parts[1]);
        labels.add(new Label(option.get(), key, parts[0], scope, label.getValue().strip()));
      }
      if (labels.size() > LABELS_MAX) {
        throw new RouteOptionException(
            "a service can have at most %d route options".formatted(LABELS_MAX));
      }
    }
    labels.sort(Comparator.comparing(Label::scope));
    return labels;
  }

  private String scope(String key, String text) throws RouteOptionException {
    return DomainRoute.parse(text)
        .map(DomainRoute::address)
        .filter(scope -> routes.keySet().stream().anyMatch(route -> route.address().equals(scope)))
        .orElseThrow(() ->
            invalid(
                key,
                "the DOMAIN[/PATH] after @ is not a route of the service; add the route to %s, or remove the option"
                    .formatted(DomainRoute.LABEL)));
  }

  private BiConsumer<DomainRoute, RouteOptions> setter(Label label) throws RouteOptionException {
    return switch (label.option) {
      case ACCESS_LOG -> {
        boolean on = isOn(label);
        yield (route, options) -> options.accessLog = on;
      }
      case ALLOW -> {
        List<String> subnets = label.isFalse() ? List.of() : subnets(label);
        yield (route, options) -> options.allowed = subnets;
      }
      case BASIC_AUTH -> {
        Optional<PasswordFile> file =
            label.isFalse() ? Optional.empty() : Optional.of(passwords(label));
        yield (route, options) -> options.passwords = file;
      }
      case COMPRESS -> {
        boolean on = isOn(label);
        yield (route, options) -> options.compress = on;
      }
      case CORS_PREFLIGHT -> {
        boolean on = isOn(label);
        yield (route, options) -> options.corsPreflight = on;
      }
      case FORWARD_AUTH -> {
        Optional<RouteOptions.ForwardAuth> endpoint =
            label.isFalse() ? Optional.empty() : Optional.of(forwardAuth(label));
        yield (route, options) -> options.forwardAuth = endpoint;
      }
      case HEADER -> {
        String name = headerName(label);
        if (!label.value.matches("[ -~&&[^{}]]*")) {
          throw label.invalidValue();
        }
        yield (route, options) -> options.headers.put(name, label.value);
      }
      case OPEN -> {
        if (!label.scope.isEmpty()) {
          throw invalid(label.key, "remove the part after @, and list the route in the value");
        }
        if (!label.isFalse() && !OpenedWays.isValid(label.value)) {
          throw label.invalidValue();
        }
        yield (route, options) -> {};
      }
      case PROTOCOL -> {
        BackendProtocol protocol = protocol(label);
        yield (route, options) -> options.protocol = protocol;
      }
      case REDIRECT -> {
        Optional<String> target = label.isFalse() ? Optional.empty() : Optional.of(domain(label));
        yield (route, options) ->
            options.redirect = target.filter(domain -> !domain.equals(route.domain()));
      }
      case STICKY -> {
        boolean on = isOn(label);
        yield (route, options) -> options.sticky = on;
      }
      case STRIP_PREFIX -> {
        boolean on = isOn(label);
        yield (route, options) -> options.strippedPrefix = on ? label.pathFor(route) : "";
      }
    };
  }

  private static boolean isOn(Label label) throws RouteOptionException {
    if (!label.isFalse() && !label.value.equalsIgnoreCase("true")) {
      throw label.invalidValue();
    }
    return !label.isFalse();
  }

  private static RouteOptions.ForwardAuth forwardAuth(Label label) throws RouteOptionException {
    Matcher parts = FORWARD_AUTH.matcher(label.value);
    if (!parts.matches() || label.value.equalsIgnoreCase("true")) {
      throw label.invalidValue();
    }
    int port = parts.group(2) == null ? 80 : Integer.parseInt(parts.group(2));
    if (port > 65_535) {
      throw label.invalidValue();
    }
    return new RouteOptions.ForwardAuth(
        parts.group(1), port, Objects.requireNonNullElse(parts.group(3), "/"));
  }

  /** Normalizes the subnets, because Caddy fails to start with some notations that Java reads. */
  private static List<String> subnets(Label label) throws RouteOptionException {
    List<String> subnets = new ArrayList<>();
    for (String entry : label.value.split("[,\\s]+", -1)) {
      String subnet = Subnet.normalize(entry).orElse(null);
      if (subnet == null) {
        throw invalid(
            label.key,
            "cannot read '%s'; write %s".formatted(HostPort.excerpt(entry), label.option.syntax()));
      }
      subnets.add(subnet);
    }
    return List.copyOf(subnets);
  }

  /**
   * Reads only a secret that the service mounts, so the rules for permissions, rotation and removal
   * apply to it.
   */
  private PasswordFile passwords(Label label) throws RouteOptionException {
    List<SecretReference> mounted = TaskFiles.secrets(spec.getTask());
    String scoped =
        NameSyntax.FILE_NAME.derive(
            ServiceNames.prefixed(StackLabel.of(spec.getAnnotations()), label.value));
    SecretReference secret =
        Stream.of(
                mounted.stream().filter(one -> isVersionOf(one, scoped)),
                mounted.stream().filter(one -> isVersionOf(one, label.value)),
                mounted.stream().filter(one -> one.getFile().getName().equals(label.value)))
            .flatMap(matches -> matches)
            .findFirst()
            .orElseThrow(label::invalidValue);
    String name = "secret " + secret.getSecretName();
    return PasswordFile.parse(
        secret,
        secrets
            .apply(secret.getSecretId())
            .orElseThrow(() -> invalid(label.key, name + " does not exist")),
        name);
  }

  private static boolean isVersionOf(SecretReference secret, String name) {
    return (secret.getSecretName() + "@").startsWith(name + "@");
  }

  private static String headerName(Label label) throws RouteOptionException {
    String suffix = label.name.substring(RouteOption.HEADER.label().length());
    if (!suffix.matches("\\.[\\w-]{1,100}")) {
      throw invalid(
          label.key,
          "its key must name a header, as in " + RouteOption.HEADER.label() + ".X-Frame-Options");
    }
    String name = suffix.substring(1);
    if (FRAMING_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
      throw invalid(label.key, "changing this header would corrupt responses; remove the label");
    }
    return name;
  }

  private static BackendProtocol protocol(Label label) throws RouteOptionException {
    return Stream.of(BackendProtocol.values())
        .filter(protocol -> protocol.name().equalsIgnoreCase(label.value))
        .findFirst()
        .orElseThrow(label::invalidValue);
  }

  private static String domain(Label label) throws RouteOptionException {
    String domain = label.value.toLowerCase(Locale.ROOT).replaceAll("^https://|/$", "");
    if (!DomainRoute.isDomain(domain) || (label.scope + "/").startsWith(domain + "/")) {
      throw label.invalidValue();
    }
    return domain;
  }

  private static RouteOptionException invalid(String key, String cause) {
    return new RouteOptionException("invalid label %.200s: %s".formatted(Printable.of(key), cause));
  }
}
