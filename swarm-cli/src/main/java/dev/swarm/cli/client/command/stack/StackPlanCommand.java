package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.StackPlanFormatter;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm stack plan}, which previews {@code stack deploy}. */
public final class StackPlanCommand {
  private static final int EXIT_CHANGES = 2;

  private StackPlanCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(StackDeployRequest.flags());
    flags.add(Flag.value("format", "string", "\"json\" or a Go template"));
    return Command.of(
        "stack plan",
        "STACK",
        1,
        1,
        "Show what 'stack deploy' would change, and exit with 2 if there are changes",
        flags,
        StackPlanCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    // The wait flags have no effect here, but deploy would reject invalid ones.
    var _ = StackWaiter.of(commandContext, parsedFlags);
    StackDeployRequest request =
        StackDeployRequest.read(commandContext, parsedFlags, operands.getFirst());
    StackPlan plan = new StackPlanner(commandContext, request).plan();
    plan.payloads().forEach(payload -> payload.warnings().forEach(commandContext::warn));
    JsonNode prediction = new StackImpactPredictor(commandContext, plan).predict();
    commandContext.warn(prediction);
    JsonNode report = new StackPlanReportBuilder(commandContext, plan).build(prediction);
    String format = parsedFlags.text("format");
    if (format.isEmpty()) {
      commandContext.print(StackPlanFormatter.render(report));
    } else if (format.equals("json")) {
      commandContext.line(Json.text(report));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(report), format));
    }
    if (!report.path("Errors").isEmpty()) {
      return 1;
    }
    return report.path("Changed").asBoolean() ? EXIT_CHANGES : 0;
  }
}
