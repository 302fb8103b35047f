package dev.swarm.cli.daemon.dashboard;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.core.net.HostPort;
import java.util.Map;
import java.util.function.Predicate;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Adds security headers to the dashboard's responses, and rejects DNS rebinding (an unknown Host
 * header) and cross-site request forgery.
 */
final class SecurityFilter extends Handler.Wrapper {
  /**
   * A header that API requests must carry. Other sites cannot send it, as CORS is never granted.
   */
  static final String CSRF_HEADER = "X-Swarm-Dashboard";

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
              + " 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "X-Frame-Options",
          "DENY",
          // With no-referrer, browsers would also hide the Origin of form posts.
          "Referrer-Policy",
          "same-origin",
          "Cross-Origin-Opener-Policy",
          "same-origin",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  private final Predicate<String> ownNames;

  /**
   * Creates a filter that accepts only the host names (Host header without port) that match {@code
   * ownNames}.
   */
  SecurityFilter(Predicate<String> ownNames, Handler next) {
    super(next);
    this.ownNames = ownNames;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    HEADERS.forEach((name, value) -> response.getHeaders().put(name, value));
    HttpFields headers = request.getHeaders();
    String host = String.valueOf(headers.get(HttpHeader.HOST));
    if (!ownNames.test(name(host))) {
      JsonErrorHandler.send(
          response,
          new ApiErrorException(
              421,
              "this dashboard is not served under the host name "
                  + host
                  + ": use the dashboard's configured address"),
          callback);
      return true;
    }
    if (isCrossSite(request, host)) {
      JsonErrorHandler.send(
          response, new ApiErrorException(403, "cross-site requests are not allowed"), callback);
      return true;
    }
    return super.handle(request, response, callback);
  }

  private static String name(String host) {
    try {
      return HostPort.parse(host, 0).host();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /**
   * Returns whether a request may be a cross-site forgery, judged by its Origin and CSRF headers.
   * GET requests outside the API proxy always pass.
   */
  private static boolean isCrossSite(Request request, String host) {
    HttpFields headers = request.getHeaders();
    String path = Request.getPathInContext(request);
    String origin = headers.get(HttpHeader.ORIGIN);
    boolean sameOrigin =
        origin == null || origin.equals((request.isSecure() ? "https://" : "http://") + host);
    if (path.startsWith(DashboardApiProxy.PREFIX)) {
      return !sameOrigin || headers.get(CSRF_HEADER) == null;
    }
    return !HttpMethod.GET.is(request.getMethod()) && (!sameOrigin || origin == null);
  }
}
