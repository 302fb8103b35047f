package dev.swarm.cli.daemon.api.http;

import org.eclipse.jetty.server.Request;

/**
 * Identifies the callers of one listener. A Jetty connector that has an authenticator as a bean
 * never proxies HTTP/2, which would bypass all checks.
 */
@FunctionalInterface
public interface ApiAuthenticator {
  /**
   * Returns the request's caller.
   *
   * @throws ApiErrorException if the caller must not use the API
   */
  ApiCaller authenticate(Request request);
}
