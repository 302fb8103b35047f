package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.connection.RequestTarget;
import java.util.List;

/** Implements {@code swarm service promote}, {@code pause} and {@code resume}. */
public final class ServiceUpdateActionCommands {
  private ServiceUpdateActionCommands() {}

  public static Command promote() {
    return command("promote", "Accept a service's canaries, and update its other tasks", true);
  }

  public static Command pause() {
    return command("pause", "Pause a service's update or rollback", false);
  }

  public static Command resume() {
    return command("resume", "Continue a service's paused update or rollback", true);
  }

  private static Command command(String verb, String summary, boolean waits) {
    return Command.of(
        "service " + verb,
        "SERVICE",
        1,
        1,
        summary,
        waits ? ServiceFlags.waitFlags() : List.of(),
        (context, flags, operands) -> {
          String name = operands.getFirst();
          JsonNode service = context.service(name);
          String id = service.path("ID").asText();
          var _ = context.api().post(RequestTarget.of("services", id, verb), null);
          context.line(name);
          ServiceWaiter.Watched watched =
              service.path("UpdateStatus").path("State").asText().startsWith("rollback")
                  ? ServiceWaiter.Watched.rolledBack(id, name)
                  : ServiceWaiter.Watched.changed(
                      id, name, service.path("Version").path("Index").asLong());
          return waits
              ? ServiceUpdateCommand.wait(context, flags, watched, service.path("Spec"))
              : 0;
        });
  }
}
