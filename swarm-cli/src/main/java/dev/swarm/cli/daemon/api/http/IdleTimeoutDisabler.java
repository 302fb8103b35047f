package dev.swarm.cli.daemon.api.http;

import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Disables a connection's idle timeout after its first request, because log, event and terminal
 * streams may be idle for days. Before that, the timeout stops idle clients from using up the
 * connection limit. With mutual TLS, only authenticated clients reach this handler.
 */
public final class IdleTimeoutDisabler extends Handler.Wrapper {
  public IdleTimeoutDisabler(Handler next) {
    super(next);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    request.getConnectionMetaData().getConnection().getEndPoint().setIdleTimeout(0);
    return super.handle(request, response, callback);
  }
}
