package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps a visitor from forging or removing the request headers that a service trusts. */
final class CaddyVisitorHeaders {
  private static final String FORWARDED = "X-Forwarded-";

  /** The headers in which Authelia, Authentik and oauth2-proxy name the user, by their prefix. */
  private static final SortedMap<String, List<String>> IDENTITY =
      new TreeMap<>(
          Map.of(
              "Remote-",
              List.of("User", "Groups", "Name", "Email"),
              "X-Auth-Request-",
              List.of("User", "Groups", "Email", "Preferred-Username", "Access-Token"),
              "X-Authentik-",
              List.of(
                  "Username",
                  "Groups",
                  "Entitlements",
                  "Email",
                  "Name",
                  "Uid",
                  "Jwt",
                  "Meta-Jwks",
                  "Meta-Outpost",
                  "Meta-Provider",
                  "Meta-App",
                  "Meta-Version"),
              FORWARDED,
              List.of("User", "Groups", "Email", "Preferred-Username", "Access-Token")));

  /** These describe the request to an auth service. No load balancer in front sets them. */
  private static final List<String> DESCRIPTION =
      List.of(
          "X-Forwarded-Method",
          "X-Forwarded-Uri",
          "X-Original-Method",
          "X-Original-Uri",
          "X-Original-Url");

  /** The proxy, or a load balancer in front, sets these in their usual spelling. */
  private static final List<String> FROM_PROXIES =
      List.of(FORWARDED + "*", "X-Original-*", "X-Real-Ip");

  /**
   * What a name may contain besides letters, digits, hyphens and underscores. PHP reads a dot as a
   * hyphen, and some CGI servers read all of these that way.
   */
  private static final String PUNCTUATION = ".!#$%&'*+^`|~";

  private CaddyVisitorHeaders() {}

  static Stream<String> identityNames() {
    return IDENTITY.keySet().stream().flatMap(CaddyVisitorHeaders::identityNames);
  }

  private static Stream<String> identityNames(String prefix) {
    return IDENTITY.getOrDefault(prefix, List.of()).stream().map(suffix -> prefix + suffix);
  }

  /** Returns the handler that does what {@link #dropDescription} does, and drops the identity. */
  static ObjectNode dropIdentity(NamedRoutes shared) {
    return shared.invoke(
        "drop-identity", handlers -> drop(handlers, Stream.concat(identity(), description())));
  }

  /**
   * Returns the handler that keeps a visitor from describing another request. It suits an auth
   * service's own routes, where Authentik needs a header such as {@code X-Authentik-Csrf}.
   */
  static ObjectNode dropDescription(NamedRoutes shared) {
    return shared.invoke("drop-description", handlers -> drop(handlers, description()));
  }

  private static void drop(ArrayNode handlers, Stream<String> names) {
    ObjectNode request = CaddyHandlers.add(handlers, "headers").putObject("request");
    ArrayNode deleted = request.putArray("delete");
    names.forEach(deleted::add);
    PUNCTUATION.chars().forEach(mark -> deleted.add("*" + Character.toString(mark) + "*"));
    rewriteOptions(request);
  }

  private static Stream<String> identity() {
    return IDENTITY.keySet().stream()
        .flatMap(
            prefix -> prefix.equals(FORWARDED) ? identityNames(prefix) : Stream.of(prefix + "*"))
        .flatMap(CaddyVisitorHeaders::spellings);
  }

  private static Stream<String> description() {
    return Stream.concat(
        DESCRIPTION.stream().flatMap(CaddyVisitorHeaders::spellings),
        FROM_PROXIES.stream()
            .flatMap(CaddyVisitorHeaders::spellings)
            .filter(name -> name.contains("_")));
  }

  /** CGI, PHP, Rack and WSGI read an underscore as a hyphen. Other names may need underscores. */
  private static Stream<String> spellings(String name) {
    String[] parts = name.split("-", 2);
    return parts.length == 1
        ? Stream.of(name)
        : spellings(parts[1])
            .flatMap(rest -> Stream.of(parts[0] + "-" + rest, parts[0] + "_" + rest));
  }

  /** Returns the handler that lets a visitor's connection options ask only for a safe upgrade. */
  static ObjectNode limitConnection(NamedRoutes shared) {
    return shared.invoke(
        "limit-connection",
        handlers -> rewriteOptions(CaddyHandlers.add(handlers, "headers").putObject("request")));
  }

  private static void rewriteOptions(ObjectNode request) {
    // Caddy removes each header that Connection names, also one that it has verified.
    replace(request, "Connection", "(?i)^(?:.*\\b(upgrade)\\b.*|.*)$", "$1");
    // After an upgrade to these protocols, further requests would reach the backend unchecked.
    replace(request, "Upgrade", "(?i)^.*\\b(?:h2c?|http|tls)\\b.*$", "");
  }

  private static void replace(ObjectNode request, String name, String pattern, String value) {
    request
        .withObject("/replace/" + name + "/0")
        .put("search_regexp", pattern)
        .put("replace", value);
  }
}
