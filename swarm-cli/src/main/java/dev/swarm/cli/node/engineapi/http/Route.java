package dev.swarm.cli.node.engineapi.http;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An Engine API route: an HTTP method, a path pattern and their handler.
 *
 * @param pattern the path's segments; {@code {id}} matches any one segment
 * @param sinceMinor the minor API version that introduced the route
 * @param isExtension whether Docker's API lacks the route; such routes are not served on the API
 *     socket that is mounted into tasks
 */
public record Route(
    String method, List<String> pattern, int sinceMinor, boolean isExtension, Action action) {

  public static final String REQUEST_ATTRIBUTE = Route.class.getName();

  /** Handles one HTTP request that matched a route. */
  @FunctionalInterface
  public interface Action {
    void run(ApiExchange apiExchange) throws IOException;
  }

  public static Route of(String method, String path, Action action) {
    return new Route(method, List.of(path.substring(1).split("/", -1)), 0, false, action);
  }

  /**
   * Creates a route for an endpoint that this project adds to Docker's API, such as {@code
   * /swarm/backup}.
   */
  public static Route extension(String method, String path, Action action) {
    return new Route(method, of(method, path, action).pattern, 0, true, action);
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
    return new Route(method, pattern, minor, isExtension, action);
  }

  Optional<Map<String, String>> match(String requestMethod, List<String> path) {
    if (!method.equals(requestMethod) || path.size() != pattern.size()) {
      return Optional.empty();
    }
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < path.size(); i++) {
      String expected = pattern.get(i);
      if (expected.startsWith("{")) {
        variables.put(expected.substring(1, expected.length() - 1), path.get(i));
      } else if (!expected.equals(path.get(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(variables);
  }
}
