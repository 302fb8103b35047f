package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.http.DaemonErrorException;
import java.util.ArrayList;
import java.util.List;

/** Reads and prints the daemon's responses about stack revisions and secret or config versions. */
public final class RevisionReplies {
  private static final int FORBIDDEN = 403;
  private static final int NOT_IMPLEMENTED = 501;

  private RevisionReplies() {}

  /**
   * Whether the error means that the route is unavailable: on Docker Engine, on an older daemon or
   * leader, or below the feature level. Only for routes that never return 404 themselves.
   */
  public static boolean isUnsupported(DaemonErrorException e) {
    return e.notFound()
        || e.status() == NOT_IMPLEMENTED
        || (e.status() == FORBIDDEN
            && String.valueOf(e.getMessage()).contains("unknown gRPC method"));
  }

  /** Prints the changed services, pruned versions and warnings. */
  public static void print(CommandContext commandContext, JsonNode reply) {
    for (JsonNode service : reply.path("Services")) {
      String name = service.path("Name").asText();
      switch (service.path("Action").asText()) {
        case "created" -> commandContext.line("Creating service " + name);
        case "removed" -> commandContext.line("Removing service " + name);
        case "updated" ->
            commandContext.line(
                "Updating service " + name + " (id: " + service.path("ID").asText() + ")");
        default -> {}
      }
    }
    for (JsonNode version : reply.path("Pruned")) {
      commandContext.line(
          "Removing unused " + version.path("Kind").asText() + " " + version.path("Name").asText());
    }
    commandContext.warn(reply);
  }

  /** Returns the services to wait for. */
  public static List<WatchedService> watched(JsonNode reply) {
    List<WatchedService> services = new ArrayList<>();
    for (JsonNode service : reply.path("Services")) {
      String name = service.path("Name").asText();
      if (service.has("Before")) {
        services.add(WatchedService.updated(service.path("Before"), name));
      } else if (service.path("Action").asText().equals("created")) {
        services.add(new WatchedService(service.path("ID").asText(), name));
      }
    }
    return services;
  }
}
