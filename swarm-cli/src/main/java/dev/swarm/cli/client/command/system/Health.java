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
 * {@code swarm health}: whether the swarm is well, and what to do if not. Ends with 0 if it is, 1
 * if something wants to be looked after, 2 without a quorum, and 3 where that cannot be told from
 * here.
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

  /** A worker knows whom to ask instead. */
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
