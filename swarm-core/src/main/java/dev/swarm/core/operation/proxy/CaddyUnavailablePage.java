package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.network.dns.BackendNames;
import java.util.regex.Pattern;

/** Writes the 503 page of a site that is stopped or in maintenance. */
final class CaddyUnavailablePage {
  private static final String STOPPED = "This site is not available at the moment.";
  private static final String MAINTENANCE = "This site is down for maintenance.";

  /** Caddy does not expand placeholders in a placeholder's value. */
  private static final String PAGE =
      """
      <!doctype html>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>Service unavailable</title>
      <p dir="auto" style="margin:20vh auto;padding:1em;max-width:35em;font:1.25em sans-serif;\
      white-space:pre-wrap">{http.vars.notice}</p>
      """;

  /** HTML's markup, and Caddy's placeholders with their escape character. */
  private static final Pattern SPECIAL = Pattern.compile("[&<>\"'{}\\\\]");

  private CaddyUnavailablePage() {}

  /** Adds the handlers that answer every request with a maintenance message. */
  static void addMaintenance(ArrayNode handlers, String message, NamedRoutes shared) {
    add(handlers, message.isEmpty() ? MAINTENANCE : message, shared);
  }

  private static void add(ArrayNode handlers, String text, NamedRoutes shared) {
    CaddyHandlers.add(handlers, "vars").put("notice", escape(text));
    handlers.add(shared.invoke("unavailable", CaddyUnavailablePage::respond));
  }

  /** Returns HTML that shows {@code text}, and in which Caddy finds no placeholder. */
  static String escape(String text) {
    return SPECIAL.matcher(text).replaceAll(found -> "&#" + (int) found.group().charAt(0) + ";");
  }

  private static void respond(ArrayNode handlers) {
    ObjectNode page =
        CaddyHandlers.add(handlers, "static_response").put("status_code", 503).put("body", PAGE);
    page.withArray("/headers/Content-Type").add("text/html; charset=utf-8");
    page.withArray("/headers/Cache-Control").add("no-store");
  }

  /** Like {@link #ifStopped(NamedRoutes)}, and adds the handlers for this virtual IP. */
  static void addIfStopped(ArrayNode handlers, String virtualIp, NamedRoutes shared) {
    CaddyHandlers.add(handlers, "vars").put("vip", virtualIp);
    handlers.add(ifStopped(shared));
  }

  /**
   * Returns a handler that shows the page if the service with the variable {@code vip} is stopped,
   * and otherwise calls the next handler. It asks the node's daemon, so that a stop or a start
   * applies immediately and replaces no proxy task.
   */
  static ObjectNode ifStopped(NamedRoutes shared) {
    return shared.invoke("if-stopped", handlers -> handlers.add(stopCheck(shared)));
  }

  /** Caddy reveals a DNS answer only in the error of the connection to it, which always fails. */
  private static ObjectNode stopCheck(NamedRoutes shared) {
    ObjectNode lookup = new CaddyReverseProxy(BackendProtocol.HTTP, false).onNewConnection();
    CaddyReverseProxy.resolve(lookup, BackendNames.ifStopped(CaddyUpstreams.VIRTUAL_IP), "80");
    // Only a handler that retries leaves the body open for the next handler.
    CaddyReverseProxy.retries(lookup).put("retries", 1);
    ObjectNode check = CaddyHandlers.create("subroute");
    CaddyHandlers.addRoute(check.putArray("routes"), lookup);
    ObjectNode stopped = check.withArray("/errors/routes").addObject();
    CaddyHandlers.matchError(
        stopped.withObject("/match/0"),
        CaddyReverseProxy.NOT_CONNECTED + Pattern.quote(BackendNames.STOPPED + ":"));
    add(stopped.putArray("handle"), STOPPED, shared);
    return check;
  }
}
