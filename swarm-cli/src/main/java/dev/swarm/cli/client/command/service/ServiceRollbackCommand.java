package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.framework.RollbackAccessFlags;
import dev.swarm.cli.client.command.framework.VersionedSpec;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Implements {@code swarm service rollback}. */
public final class ServiceRollbackCommand {
  private ServiceRollbackCommand() {}

  public static Command command() {
    return Command.of(
        "service rollback",
        "SERVICE",
        1,
        1,
        "Roll back a service to its previous specification",
        Stream.of(ServiceFlags.waitFlags(), List.of(DataPrompt.flag()), RollbackAccessFlags.flags())
            .flatMap(List::stream)
            .toList(),
        ServiceRollbackCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = operands.getFirst();
    return rollback(commandContext, parsedFlags, reference, commandContext.service(reference));
  }

  static int rollback(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference, JsonNode object)
      throws IOException {
    VersionedSpec service = VersionedSpec.of(object);
    RequestTarget requestTarget = service.updateTarget("services").with("rollback", "previous");
    if (parsedFlags.isDeclared(RollbackAccessFlags.KEEP)) {
      requestTarget = RollbackAccessFlags.addTo(requestTarget, commandContext, parsedFlags);
    }
    try {
      commandContext.warn(
          DataPrompt.of(commandContext, parsedFlags)
              .<JsonNode>send(
                  requestTarget, target -> commandContext.api().post(target, service.spec())));
    } catch (DaemonErrorException e) {
      // Do not retry: after a concurrent update, the previous spec is a different one.
      throw OptimisticSpecUpdater.explainConflict("service " + reference, e);
    }
    commandContext.line(reference);
    return ServiceUpdateCommand.wait(
        commandContext,
        parsedFlags,
        ServiceWaiter.Watched.rolledBack(service.id(), reference),
        object.path("PreviousSpec"));
  }
}
