package dev.swarm.cli.daemon.api.proxy;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.RequestPath;
import java.util.List;
import java.util.Set;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Handles non-swarm requests if the daemon has no container engine: 503 for engine paths, 404 for
 * unknown paths.
 */
public final class MissingEngineErrorHandler extends Handler.Abstract {
  private static final Set<String> ENGINE_PATHS =
      Set.of(
          "auth",
          "build",
          "commit",
          "containers",
          "distribution",
          "exec",
          "grpc",
          "images",
          "networks",
          "plugins",
          "session",
          "system",
          "volumes");

  static final String MESSAGE =
      "this daemon serves only the swarm part of the API; set --engine to a container engine's"
          + " socket to use containers, images and volumes";

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    JsonErrorHandler.send(
        response, answer(RequestPath.parse(request.getHttpURI()).parts()), callback);
    return true;
  }

  private static ApiErrorException answer(List<String> parts) {
    return !parts.isEmpty() && ENGINE_PATHS.contains(parts.getFirst())
        ? ApiErrorException.unavailable(MESSAGE)
        : ApiErrorException.notFound("page not found");
  }
}
