package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.HealthReportFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.LocalNode.Peer;
import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Implements {@code swarm health}. Exits with 0 if the swarm is healthy, 1 if it is degraded, 2 if
 * it has no quorum, and 3 if the status is unknown.
 */
public final class HealthCommand {
  private static final List<String> STATUSES = List.of("healthy", "degraded", "no-quorum");

  private HealthCommand() {}

  public static Command command() {
    return Command.of(
        "health",
        "",
        0,
        0,
        "Check the swarm's health and suggest remedies",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").withLetter('f')),
        HealthCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands) {
    JsonNode report;
    try {
      report = commandContext.api().get(RequestTarget.of("swarm", "health"));
    } catch (IOException e) {
      CommandContext.report(commandContext.err(), e);
      if (e instanceof DaemonErrorException) {
        nameManagers(commandContext);
      }
      return ExitCode.UNKNOWN;
    }
    String format = parsedFlags.text("format");
    if (format.isEmpty()) {
      commandContext.print(HealthReportFormatter.render(report));
    } else if (format.equals("json")) {
      commandContext.line(Json.text(report));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(report), format));
    }
    int code = STATUSES.indexOf(RecordJson.readResponse(ApiViews.Health.class, report).status());
    return code < 0 ? ExitCode.UNKNOWN : code;
  }

  /**
   * Prints the managers' addresses, so that the user can retry {@code swarm health} on a manager.
   */
  private static void nameManagers(CommandContext commandContext) {
    try {
      List<Peer> managers = commandContext.localNode().remoteManagers();
      if (!managers.isEmpty()) {
        commandContext.warn(
            "Managers known to this node: "
                + managers.stream().map(Peer::addr).collect(Collectors.joining(", ")));
      }
    } catch (IOException e) {
      CommandContext.report(commandContext.err(), e);
    }
  }
}
