package dev.swarm.cli.node.engineapi.http;

import dev.swarm.core.access.Principal;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the audit records of the API requests that the leader never sees. */
final class ApiAudit {
  private static final Logger LOG = LoggerFactory.getLogger(ApiAudit.class);

  private ApiAudit() {}

  static void unauthenticated(Request request, ApiErrorException why) {
    record(ApiClientIdentity.administrator(request), request, why.message());
  }

  static void denied(Principal caller, Request request, ApiErrorException why) {
    record(caller, request, why.message());
  }

  static void proxied(Principal caller, Request request) {
    record(caller, request, "proxied");
  }

  static void ended(Principal caller, Request request, boolean succeeded) {
    record(caller, request, succeeded ? "ok" : "failed");
  }

  /** Omits the query, which can hold secrets such as build arguments. */
  static String path(Request request) {
    return String.valueOf(request.getHttpURI().getPath());
  }

  private static void record(Principal caller, Request request, String result) {
    LOG.debug("{} {} {}", caller, path(request), result);
  }
}
