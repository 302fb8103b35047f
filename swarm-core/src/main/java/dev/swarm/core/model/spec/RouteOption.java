package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.Nearest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An option of a service's {@linkplain DomainRoute routes}. Its label's key is {@link #label},
 * followed by {@code .NAME} for a header, and by {@code @DOMAIN[/PATH]} to select a route.
 */
public enum RouteOption {
  ACCESS_LOG("access-log", "true or false"),
  ALLOW("allow", "addresses or subnets such as 192.0.2.7,10.0.0.0/8, or false"),
  BASIC_AUTH(
      "basic-auth",
      "the name of a secret that the service has (under \"secrets:\", or with --secret), or false"),
  COMPRESS("compress", "true or false"),
  CORS_PREFLIGHT("cors-preflight", "true or false"),
  FORWARD_AUTH(
      "forward-auth", "SERVICE:PORT/PATH such as authelia:9091/api/authz/forward-auth, or false"),
  HEADER("header", "one line of ASCII text without braces, or nothing to remove the header"),
  OPEN("open", "published ports and routes such as 8080,www.example.com, or false"),
  PROTOCOL("protocol", "http, h2c or https"),
  REDIRECT("redirect", "another domain such as shop.example.com, without a path, or false"),
  STICKY("sticky", "true or false"),
  STRIP_PREFIX("strip-prefix", "true or false");

  public static final String PREFIX = DomainRoute.LABEL + ".";

  /** The options that make the proxy check a request. */
  public static final List<RouteOption> CHECKS = List.of(ALLOW, BASIC_AUTH, FORWARD_AUTH);

  private final String key;
  private final String syntax;

  RouteOption(String key, String syntax) {
    this.key = key;
    this.syntax = syntax;
  }

  public String label() {
    return PREFIX + key;
  }

  /** Whether the option decides which requests reach a task, or in which form. */
  public boolean concernsTasks() {
    return switch (this) {
      case ALLOW, BASIC_AUTH, CORS_PREFLIGHT, FORWARD_AUTH, PROTOCOL, REDIRECT, STRIP_PREFIX ->
          true;
      case ACCESS_LOG, COMPRESS, HEADER, OPEN, STICKY -> false;
    };
  }

  String syntax() {
    return syntax;
  }

  /** Whether the key is reserved for route options. Admission rejects a misspelled option. */
  public static boolean isLabel(String key) {
    return key.startsWith(PREFIX);
  }

  /** Whether the label sets a header, whose value may be a credential. */
  public static boolean isHeaderLabel(String key) {
    return key.startsWith(HEADER.label());
  }

  /** Returns the option that a label's key names. */
  public static Optional<RouteOption> of(String key) {
    String name = key.split("@", 2)[0];
    return name.startsWith(HEADER.label() + ".")
        ? Optional.of(HEADER)
        : Stream.of(values()).filter(option -> option.label().equals(name)).findFirst();
  }

  /** Suggests a correction for a key that starts with {@link #PREFIX}. */
  public static String nearestLabel(String key) {
    String option = key.substring(PREFIX.length()).split("[.@]", 2)[0];
    return Nearest.to(PREFIX + option, Stream.of(values()).map(RouteOption::label).toList());
  }

  /** Returns the service's labels that are reserved for route options. */
  public static SortedMap<String, String> labels(ServiceSpec spec) {
    SortedMap<String, String> labels = new TreeMap<>(spec.getAnnotations().getLabelsMap());
    labels.keySet().removeIf(key -> !isLabel(key));
    return labels;
  }

  /** Whether the service has an option, which Docker Engine managers would ignore. */
  public static boolean anyIn(ServiceSpec spec) {
    return labels(spec).keySet().stream().anyMatch(key -> of(key).isPresent());
  }
}
