package dev.swarm.cli.node.dashboard;

import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.http.ErrorReply;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the dashboard's static files and API proxy, after the authentication check. */
final class DashboardContentHandler extends Handler.Abstract {
  private final StaticFiles files;
  private final DashboardApiProxy api;

  DashboardContentHandler(StaticFiles files, DashboardApiProxy api) {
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
      ErrorReply.send(response, ApiRejection.notFound("page not found: " + path), callback);
    }
    return true;
  }
}
