package dev.swarm.cli.daemon.dashboard;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.StreamingHttpExchange;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ClientDisconnectDetector;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.routes.backend.ConfirmedRoutes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/**
 * Proxies an allowlist of Engine API requests from the dashboard to a daemon. The list excludes
 * join tokens, unlock keys, volumes' contents and the container engine's endpoints.
 */
final class DashboardApiProxy {
  static final String PREFIX = "/api/";

  private static final int BODY_BYTES_MAX = 4 << 20;
  private static final int BUFFER_BYTES = 32 << 10;

  private record AllowedRoute(String method, Pattern path) {
    static AllowedRoute of(String method, String path) {
      String regex =
          path.replace("ID", "[a-z0-9]{1,64}").replace("NAME", "[A-Za-z0-9][A-Za-z0-9_.-]*");
      return new AllowedRoute(method, Pattern.compile(regex));
    }
  }

  /** Allows an action's preview too. */
  private static final String OR_PREVIEW = "(preview/)?";

  private static final List<AllowedRoute> ALLOWED =
      List.of(
          AllowedRoute.of("GET", "info|events|nodes|services|tasks|networks|secrets|configs"),
          AllowedRoute.of("GET", "(services|tasks)/ID/logs|services/ID/(progress|runs)"),
          AllowedRoute.of("GET", "(services/ID|tasks/ID|stacks/NAME)/log-lines"),
          AllowedRoute.of("GET", "volumes|stacks|stacks/NAME/(revisions|deploy|logs)"),
          AllowedRoute.of("GET", "swarm/(backups|events|health|proxy|states|stats|volumes|whoami)"),
          AllowedRoute.of("POST", "swarm/confirmations/withdraw"),
          AllowedRoute.of("POST", OR_PREVIEW + "swarm/volumes/NAME/(move|cancel-move|resolve)"),
          AllowedRoute.of(
              "POST", OR_PREVIEW + "services/ID/(update|restart|promote|pause|resume|runs)"),
          AllowedRoute.of("POST", OR_PREVIEW + "nodes/ID/(update|drain)"),
          AllowedRoute.of(
              "POST", OR_PREVIEW + "stacks/NAME/(stop|start|restart|rollback|promote|cancel)"),
          AllowedRoute.of("POST", OR_PREVIEW + "swarm/(backups/(run|restore)|proxy/certificate)"),
          AllowedRoute.of("POST", OR_PREVIEW + "swarm/proxy/maintenance"),
          AllowedRoute.of("DELETE", OR_PREVIEW + "(services/ID|swarm/volumes/NAME)"));

  private final Endpoint daemon;

  DashboardApiProxy(Endpoint daemon) {
    this.daemon = daemon;
  }

  void handle(Request request, Response response, Callback callback) {
    String path = Request.getPathInContext(request).substring(PREFIX.length());
    if (ALLOWED.stream()
        .noneMatch(each ->
            each.method().equals(request.getMethod()) && each.path().matcher(path).matches())) {
      JsonErrorHandler.send(
          response,
          ApiErrorException.notFound(
              "this API request is not available through the dashboard: "
                  + request.getMethod()
                  + " /"
                  + path),
          callback);
      return;
    }
    try {
      forward(path, request, response);
      callback.succeeded();
    } catch (ApiErrorException e) {
      JsonErrorHandler.send(response, e, callback);
    } catch (IOException | ClosedSelectorException e) {
      if (response.isCommitted()) {
        // Abort the response, so that the browser notices the truncation.
        callback.failed(e);
      } else {
        JsonErrorHandler.send(
            response, new ApiErrorException(502, String.valueOf(e.getMessage())), callback);
      }
    }
  }

  private static Map<String, String> headers(Request request, DashboardSession session) {
    Map<String, String> headers = new HashMap<>(session.headers());
    String confirmation = request.getHeaders().get(ConfirmedRoutes.HEADER);
    if (confirmation != null) {
      headers.put(ConfirmedRoutes.HEADER, confirmation);
    }
    return headers;
  }

  private void forward(String path, Request request, Response response) throws IOException {
    DashboardSession session = DashboardSession.of(request);
    byte[] body = body(request);
    try (StreamingHttpExchange exchange =
        StreamingHttpExchange.begin(
            daemon, request.getMethod(), target(path, request), headers(request, session), body)) {
      if (exchange.reply().status() == HttpStatus.UNAUTHORIZED_401) {
        session.signOut().run(); // The user was removed, or the credential has expired.
      }
      response.setStatus(exchange.reply().status());
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, exchange.reply().header("Content-Type"));
      if (request.getMethod().equals("GET")) {
        copy(exchange, request, response);
        return;
      }
      String node = Request.extractQueryParameters(request).getValue("node");
      byte[] reply = RewordedReply.of(exchange.reply().body().readAllBytes(), path, node, body);
      Content.Sink.write(response, true, ByteBuffer.wrap(reply));
    }
  }

  private static RequestTarget target(String path, Request request) {
    RequestTarget requestTarget = RequestTarget.of(path.split("/", -1));
    for (Fields.Field parameter : Request.extractQueryParameters(request)) {
      for (String value : parameter.getValues()) {
        requestTarget = requestTarget.with(parameter.getName(), value);
      }
    }
    return requestTarget;
  }

  private static byte @Nullable [] body(Request request) throws IOException {
    if (!request.getMethod().equals("POST")) {
      return null;
    }
    try (InputStream in = Content.Source.asInputStream(request)) {
      byte[] body = in.readNBytes(BODY_BYTES_MAX + 1);
      if (body.length > BODY_BYTES_MAX) {
        throw new ApiErrorException(413, "the request body exceeds the daemon's size limit");
      }
      return body;
    }
  }

  /**
   * Streams the response, and watches for a browser disconnect: logs and events can be idle for
   * days.
   */
  private static void copy(StreamingHttpExchange exchange, Request request, Response response)
      throws IOException {
    ClientDisconnectDetector watch = new ClientDisconnectDetector(request, () -> close(exchange));
    Content.Sink.write(response, false, ByteBuffer.allocate(0));
    watch.start();
    try (OutputStream out = Content.Sink.asOutputStream(response)) {
      InputStream in = exchange.reply().body();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
      }
    } finally {
      watch.stop();
    }
  }

  private static void close(StreamingHttpExchange exchange) {
    try {
      exchange.close();
    } catch (IOException e) {
      // The exchange is finished anyway.
    }
  }
}
