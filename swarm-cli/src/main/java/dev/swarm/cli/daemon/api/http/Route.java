package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.auth.Role;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An Engine API route: an HTTP method, a path pattern and their handler.
 *
 * @param pattern the path's segments; {@code {id}} matches any one segment, and {@code {image...}}
 *     one or more
 * @param role the lowest role that may call the route; the leader may still deny the request
 * @param sinceMinor the minor API version that introduced the route
 * @param isExtension whether Docker's API lacks the route; such routes are not served on the API
 *     socket that is mounted into tasks
 */
public record Route(
    String method,
    List<String> pattern,
    Role role,
    int sinceMinor,
    boolean isExtension,
    Action action) {

  public static final String REQUEST_ATTRIBUTE = Route.class.getName();
  private static final String SEVERAL = "...}";

  /** Handles one HTTP request that matched a route. */
  @FunctionalInterface
  public interface Action {
    void run(ApiExchange apiExchange) throws IOException;
  }

  public static Route of(String method, String path, Role role, Action action) {
    return new Route(method, List.of(path.substring(1).split("/", -1)), role, 0, false, action);
  }

  /**
   * Creates a route for an endpoint that this project adds to Docker's API, such as {@code
   * /swarm/backup}.
   */
  public static Route extension(String method, String path, Role role, Action action) {
    return new Route(method, of(method, path, role, action).pattern, role, 0, true, action);
  }

  public String path() {
    return "/" + String.join("/", pattern);
  }

  /**
   * Returns the kind of object that the first path variable identifies, such as {@code service}.
   */
  String kind() {
    int variable = 1;
    while (variable < pattern.size() && !pattern.get(variable).startsWith("{")) {
      variable++;
    }
    String objects = pattern.get(variable - 1).replace('-', ' ');
    return objects.endsWith("s") ? objects.substring(0, objects.length() - 1) : objects;
  }

  public Route since(int minor) {
    return new Route(method, pattern, role, minor, isExtension, action);
  }

  public Route withAction(Action other) {
    return new Route(method, pattern, role, sinceMinor, isExtension, other);
  }

  Optional<Map<String, String>> match(String requestMethod, List<String> path) {
    int surplus = path.size() - pattern.size();
    if (!method.equals(requestMethod) || surplus < 0) {
      return Optional.empty();
    }
    Map<String, String> variables = new HashMap<>();
    int at = 0;
    for (String expected : pattern) {
      int length = expected.endsWith(SEVERAL) ? 1 + surplus : 1;
      if (expected.startsWith("{")) {
        int end = expected.length() - (expected.endsWith(SEVERAL) ? SEVERAL.length() : 1);
        variables.put(expected.substring(1, end), String.join("/", path.subList(at, at + length)));
      } else if (!expected.equals(path.get(at))) {
        return Optional.empty();
      }
      at += length;
    }
    return at == path.size() ? Optional.of(variables) : Optional.empty();
  }
}
