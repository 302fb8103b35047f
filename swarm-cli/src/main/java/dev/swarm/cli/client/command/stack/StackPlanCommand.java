package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.StackPlanFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm stack plan}, which previews {@code stack deploy}. */
public final class StackPlanCommand {
  private static final int EXIT_CHANGES = 2;

  public static final Flag SHOW_VALUES =
      Flag.toggle(
          "show-values",
          "Print the values of variables, commands, labels, options and config lines in the plan");

  private StackPlanCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(StackDeployRequest.flags());
    flags.add(SHOW_VALUES);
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
    DeployRequest request =
        StackDeployRequest.read(commandContext, parsedFlags, operands.getFirst());
    return print(commandContext, request, plan(commandContext, request), parsedFlags);
  }

  /** Returns the plan with its values, which only {@link #print} may print. */
  public static StackPlan plan(CommandContext commandContext, DeployRequest request)
      throws IOException {
    StackRequests requests = new StackRequests(commandContext, request.getStack());
    Optional<StackPlan> plan =
        requests.plan(requests.target("plan").with("showValues", "1"), request);
    return plan.isPresent() ? plan.get() : RemoteStackPlanner.plan(commandContext, request);
  }

  /** Prints a plan, and returns the command's exit code. */
  public static int print(
      CommandContext commandContext, DeployRequest request, StackPlan plan, ParsedFlags flags)
      throws IOException {
    plan.getWarningsList().forEach(commandContext::warn);
    JsonNode report =
        new StackPlanReportBuilder(
                commandContext, request.getSpec(), plan, flags.on(SHOW_VALUES.name()))
            .build();
    String format = flags.isDeclared("format") ? flags.text("format") : "";

    if (format.isEmpty()) {
      commandContext.print(StackPlanFormatter.render(report));
    } else if (format.equals("json")) {
      commandContext.line(Json.text(report));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(report), format));
    }
    if (plan.getPrediction().getErrorsCount() > 0) {
      return 1;
    }
    return plan.getChanged() ? EXIT_CHANGES : 0;
  }
}
