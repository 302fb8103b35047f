package dev.swarm.cli.node.engineapi.http;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Dispatches each Engine API request to its route and converts exceptions to error responses.
 * Requests without a route are proxied unchanged to the container engine.
 */
public final class ApiHandler extends Handler.Wrapper {
  private final DaemonVersionAndHostInfo identity;
  private final Supplier<DaemonVersionAndHostInfo> advertised;
  private final Function<Connector, List<Route>> routes;

  /**
   * Creates the handler.
   *
   * @param identity the API versions that this daemon implements
   * @param advertised the API versions that clients may use
   * @param routes returns the routes for a Jetty connector
   * @param elsewhere handles requests without a route
   */
  public ApiHandler(
      DaemonVersionAndHostInfo identity,
      Supplier<DaemonVersionAndHostInfo> advertised,
      Function<Connector, List<Route>> routes,
      Handler elsewhere) {
    super(elsewhere);
    this.identity = identity;
    this.advertised = advertised;
    this.routes = routes;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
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
    for (Route route : routes.apply(request.getConnectionMetaData().getConnector())) {
      Optional<Map<String, String>> variables = route.match(request.getMethod(), path.parts());
      if (variables.isPresent()) {
        request.setAttribute(Route.REQUEST_ATTRIBUTE, route);
        return run(route, variables.get(), path, request, response, callback);
      }
    }
    return super.handle(request, response, callback);
  }

  private boolean run(
      Route route,
      Map<String, String> variables,
      RequestPath path,
      Request request,
      Response response,
      Callback callback)
      throws Exception {
    DaemonVersionAndHostInfo told = advertised.get();
    response.getHeaders().put("Server", "Swarm/" + identity.program() + " (linux)");
    response.getHeaders().put("Api-Version", told.apiVersion());
    response.getHeaders().put("Ostype", "linux");
    response.getHeaders().put("Docker-Experimental", "false");
    try {
      int apiMinor = path.apiMinor(identity, told);
      requireVersion(route, apiMinor);
      requireNames(route, variables);
      ApiExchange apiExchange = new ApiExchange(request, response, variables, apiMinor);
      route.action().run(apiExchange);
      if (apiExchange.proxied()) {
        response.reset();
        return super.handle(request, response, callback);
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
