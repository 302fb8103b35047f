package dev.swarm.cli.daemon.dashboard;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the dashboard's static files and API proxy, after the authentication check. */
final class DashboardContentHandler extends Handler.Abstract {
  private final StaticFileHandler files;
  private final DashboardApiProxy api;

  DashboardContentHandler(StaticFileHandler files, DashboardApiProxy api) {
    this.files = files;
    this.api = api;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    String path = Request.getPathInContext(request);
    if (path.startsWith(DashboardApiProxy.PREFIX)) {
      api.handle(request, response, callback);
    } else if (request.getMethod().equals("GET") && files.has(path)) {
      files.send(path.substring(1), 200, response, callback);
    } else {
      JsonErrorHandler.send(
          response, ApiErrorException.notFound("page not found: " + path), callback);
    }
    return true;
  }
}
