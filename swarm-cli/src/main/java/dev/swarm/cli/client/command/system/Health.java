package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.render.HealthPage;
import dev.swarm.cli.client.render.Inspection;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Implements {@code swarm health}. Exits with 0 if the swarm is healthy, 1 if it is degraded, 2 if
 * it has no quorum, and 3 if the status is unknown.
 */
public final class Health {
  private static final List<String> STATUSES = List.of("healthy", "degraded", "no-quorum");

  private Health() {}

  public static Command command() {
    return Command.of(
        "health",
        "",
        0,
        0,
        "Check the swarm's health and suggest remedies",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").or('f')),
        Health::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) {
    JsonNode report;
    try {
      report = context.api().get(Target.of("swarm", "health"));
    } catch (IOException e) {
      Context.report(context.err(), e);
      if (e instanceof DaemonRejection) {
        nameManagers(context);
      }
      return ExitCode.UNKNOWN;
    }
    String format = flags.text("format");
    if (format.isEmpty()) {
      context.print(HealthPage.render(report));
    } else if (format.equals("json")) {
      context.line(Json.text(report));
    } else {
      context.print(Inspection.render(List.of(report), format));
    }
    int code = STATUSES.indexOf(report.path("Status").asText());
    return code < 0 ? ExitCode.UNKNOWN : code;
  }

  /** Prints the managers that this node knows, so that the user can query one of them instead. */
  private static void nameManagers(Context context) {
    try {
      JsonNode managers = context.info().path("Swarm").path("RemoteManagers");
      if (!managers.isEmpty()) {
        context.warn(
            "Managers known to this node: "
                + StreamSupport.stream(managers.spliterator(), false)
                    .map(manager -> manager.path("Addr").asText())
                    .collect(Collectors.joining(", ")));
      }
    } catch (IOException e) {
      Context.report(context.err(), e);
    }
  }
}
