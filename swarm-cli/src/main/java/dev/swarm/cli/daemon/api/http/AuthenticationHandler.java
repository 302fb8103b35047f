package dev.swarm.cli.daemon.api.http;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Identifies each request's caller, and runs the next handler as that {@link ApiCaller}. */
public final class AuthenticationHandler extends Handler.Wrapper {
  private final ApiAuthenticator fallback;

  /** Uses {@code fallback} for connectors that have no {@link ApiAuthenticator} as a bean. */
  public AuthenticationHandler(ApiAuthenticator fallback, Handler next) {
    super(next);
    this.fallback = fallback;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    ApiAuthenticator own =
        request.getConnectionMetaData().getConnector().getBean(ApiAuthenticator.class);
    ApiCaller caller;
    try {
      caller =
          (own == null ? fallback : own)
              .authenticate(request)
              .at(ApiClientIdentity.address(request));
    } catch (ApiErrorException e) {
      ApiAudit.denied(ApiClientIdentity.of(request), request, e);
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
      JsonErrorHandler.send(response, e, callback);
      return true;
    }
    return caller.context().call(() -> super.handle(request, response, callback));
  }
}
