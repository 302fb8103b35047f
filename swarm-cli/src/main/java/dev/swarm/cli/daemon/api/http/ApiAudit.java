package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.auth.Principal;
import dev.swarm.manager.rpc.audit.AuditLog;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/** Writes the audit records of the API requests that the leader never sees. */
final class ApiAudit {
  private static final Set<String> READS = Set.of("GET", "HEAD");

  private ApiAudit() {}

  static void denied(String caller, Request request, ApiErrorException why) {
    AuditLog.SHARED
        .from(ApiClientIdentity.address(request))
        .denied(caller, operation(request), path(request), why.message());
  }

  /** Records a request to the engine, unless it only reads. The proxy does not parse the result. */
  static void proxied(Principal caller, Request request) {
    // Attaching to a container through a WebSocket is a GET.
    if (!READS.contains(request.getMethod()) || request.getHeaders().contains(HttpHeader.UPGRADE)) {
      AuditLog.SHARED
          .from(ApiClientIdentity.address(request))
          .record(caller.name(), operation(request), path(request), "proxied");
    }
  }

  /** Omits the error message, which may quote a join token. */
  static void ended(Principal caller, Request request, boolean succeeded) {
    AuditLog.SHARED
        .from(ApiClientIdentity.address(request))
        .record(caller.name(), operation(request), path(request), succeeded ? "ok" : "failed");
  }

  static String operation(Request request) {
    return request.getMethod()
        + " "
        + (request.getAttribute(Route.REQUEST_ATTRIBUTE) instanceof Route route
            ? route.path()
            : path(request));
  }

  /** Omits the query, which can hold secrets such as build arguments. */
  private static String path(Request request) {
    return String.valueOf(request.getHttpURI().getPath());
  }
}
