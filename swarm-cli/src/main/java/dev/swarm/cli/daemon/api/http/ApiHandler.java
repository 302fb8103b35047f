package dev.swarm.cli.daemon.api.http;

import dev.swarm.cli.terminal.Deadline;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.manager.raft.members.LeaderGate;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Dispatches each Engine API request to its route and converts exceptions to error responses.
 * Requests without a route are proxied unchanged to the container engine, for administrators only.
 * Must run behind an {@link AuthenticationHandler}.
 */
public final class ApiHandler extends Handler.Wrapper {
  private final DaemonVersionAndHostInfo identity;
  private final Supplier<DaemonVersionAndHostInfo> advertised;
  private final BiFunction<Connector, Principal, List<Route>> routes;

  /**
   * Creates the handler.
   *
   * @param identity the API versions that this daemon implements
   * @param advertised the API versions that clients may use
   * @param routes returns the routes for a Jetty connector and a caller
   * @param elsewhere handles requests without a route
   */
  public ApiHandler(
      DaemonVersionAndHostInfo identity,
      Supplier<DaemonVersionAndHostInfo> advertised,
      BiFunction<Connector, Principal, List<Route>> routes,
      Handler elsewhere) {
    super(elsewhere);
    this.identity = identity;
    this.advertised = advertised;
    this.routes = routes;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    Principal caller = ApiCaller.current().principal();
    RequestPath path;
    try {
      path = RequestPath.parse(request.getHttpURI());
    } catch (IllegalArgumentException e) {
      JsonErrorHandler.send(
          response,
          ApiErrorException.badRequest("the request path is not valid: " + e.getMessage()),
          callback);
      return true;
    }
    for (Route route : routes.apply(request.getConnectionMetaData().getConnector(), caller)) {
      Optional<Map<String, String>> variables = route.match(request.getMethod(), path.parts());
      if (variables.isPresent()) {
        request.setAttribute(Route.REQUEST_ATTRIBUTE, route);
        return caller.role().includes(route.role())
            ? run(caller, route, variables.get(), path, request, response, callback)
            : deny(caller, route.role(), request, response, callback);
      }
    }
    return proxy(caller, request, response, callback);
  }

  /** The only way to the container engine, which gives root access to this machine. */
  private boolean proxy(Principal caller, Request request, Response response, Callback callback)
      throws Exception {
    if (caller.role() != Role.ADMIN) {
      return deny(caller, Role.ADMIN, request, response, callback);
    }
    ApiAudit.proxied(caller, request);
    return super.handle(request, response, callback);
  }

  private static boolean deny(
      Principal caller, Role required, Request request, Response response, Callback callback) {
    ApiErrorException denial =
        new ApiErrorException(
            403,
            "permission denied: %s requires the %s role, but %s has the %s role"
                .formatted(
                    ApiAudit.operation(request),
                    name(required),
                    caller.name(),
                    name(caller.role())));
    ApiAudit.denied(caller.name(), request, denial);
    JsonErrorHandler.send(response, denial, callback);
    return true;
  }

  private static String name(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private boolean run(
      Principal caller,
      Route route,
      Map<String, String> variables,
      RequestPath path,
      Request request,
      Response response,
      Callback callback)
      throws Exception {
    DaemonVersionAndHostInfo versionInfo = advertised.get();
    response.getHeaders().put("Server", "Swarm/" + identity.daemonVersion() + " (linux)");
    response.getHeaders().put("Api-Version", versionInfo.apiVersion());
    response.getHeaders().put("Ostype", "linux");
    response.getHeaders().put("Docker-Experimental", "false");
    try {
      int apiMinor = path.apiMinor(identity, versionInfo);
      requireVersion(route, apiMinor);
      requireNames(route, variables);
      ApiExchange apiExchange = new ApiExchange(caller, request, response, variables, apiMinor);
      runAudited(route, apiExchange, response);
      if (apiExchange.proxied()) {
        response.reset();
        return proxy(caller, request, response, callback);
      }
      callback.succeeded();
    } catch (IOException e) {
      // The client disconnected, so no error response can be sent.
      callback.failed(e);
    } catch (RuntimeException e) {
      fail(request, response, callback, e);
    }
    return true;
  }

  /**
   * Repeats a GET request if this manager loses the leader before the response begins. Other
   * requests are not repeated, because the leader may have applied them.
   */
  private static void runWithRetries(Route route, ApiExchange exchange, Response response)
      throws IOException {
    // Enough for a follower to notice a failed leader; LeaderGate then holds calls.
    var _ =
        Deadline.afterAttempts(30, Duration.ofMillis(100), "a leader")
            .retry(
                () -> {
                  route.action().run(exchange);
                  return response;
                },
                failure ->
                    failure instanceof StatusRuntimeException e
                        && LeaderGate.isLeaderLost(e.getStatus())
                        && HttpMethod.GET.is(exchange.request().getMethod())
                        && !response.isCommitted());
  }

  private static void runAudited(Route route, ApiExchange exchange, Response response)
      throws IOException {
    boolean succeeded = false;
    try {
      runWithRetries(route, exchange, response);
      succeeded = true;
    } finally {
      if (exchange.isAuditedLocally() && !exchange.proxied()) {
        ApiAudit.ended(exchange.caller(), exchange.request(), succeeded);
      }
    }
  }

  private static void requireVersion(Route route, int apiMinor) {
    if (apiMinor < route.sinceMinor()) {
      throw ApiErrorException.badRequest(
          route.path()
              + " requires API version 1."
              + route.sinceMinor()
              + ", but the request uses version 1."
              + apiMinor);
    }
  }

  /**
   * Rejects a request whose object name or ID in the path is blank, because an empty ID prefix
   * would match every object.
   */
  private static void requireNames(Route route, Map<String, String> variables) {
    if (variables.values().stream().anyMatch(String::isBlank)) {
      throw ApiErrorException.missingName(route.kind());
    }
  }

  private static void fail(
      Request request, Response response, Callback callback, RuntimeException failure) {
    if (response.isCommitted()) {
      callback.failed(failure);
      return;
    }
    JsonErrorHandler.send(response, JsonErrorHandler.rejection(request, failure), callback);
  }
}
