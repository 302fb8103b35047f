package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.ColumnAligner;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.SkippedService;
import dev.swarm.v1.TaskMove;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm rebalance}. */
public final class RebalanceCommand {
  private RebalanceCommand() {}

  public static Command command() {
    return Command.of(
        "rebalance",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Even out replicas across the nodes, with the fewest moves",
        List.of(
            Flag.toggle("detach", "Do not wait until the tasks have moved").withLetter('d'),
            Flag.toggle("dry-run", "Show the moves without making them"),
            Flag.value("format", "string", "Output format (\"table\", \"json\")")
                .withChoices("table", "json"),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q')),
        RebalanceCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    boolean json = parsedFlags.text("format").equals("json");
    boolean dryRun = parsedFlags.on("dry-run");
    boolean waits = !dryRun && !parsedFlags.on("detach");
    ObjectNode request = RecordJson.write(new ApiViews.Rebalance(dryRun, operands));
    List<TaskMove> moves = new ArrayList<>();
    List<String> problems = List.of();
    MovePlan plan;
    // Finished moves may free the capacity that another service needs, so plan again.
    do {
      plan = TaskMoveWaiter.start(commandContext, RequestTarget.of("swarm", "rebalance"), request);
      moves.addAll(plan.getMovesList());
      if (!json && plan.getMovesCount() > 0) {
        commandContext.print(table(plan.getMovesList()));
      }
      if (waits) {
        problems = TaskMoveWaiter.await(commandContext, plan, json || parsedFlags.on("quiet"));
      }
    } while (waits && problems.isEmpty() && plan.getMovesCount() > 0);

    if (json) {
      ObjectNode report =
          TaskMoveJsonMappings.PLAN.write(plan.toBuilder().clearMoves().addAllMoves(moves).build());
      report.remove("StartedAtMillis");
      report.set("Problems", Json.strings(problems));
      commandContext.line(Json.text(report));
      return problems.isEmpty() ? 0 : 1;
    }
    for (SkippedService each : plan.getSkippedList()) {
      commandContext.line(Printable.of("Skipped " + each.getService() + ": " + each.getReason()));
    }
    if (problems.isEmpty()) {
      String verb = dryRun ? "Would move " : waits ? "Moved " : "Moving ";
      commandContext.line(moves.isEmpty() ? "No tasks to move." : verb + tasks(moves.size()) + ".");
    }
    return TaskMoveWaiter.report(commandContext, problems);
  }

  private static String table(List<TaskMove> moves) {
    StringBuilder table = new StringBuilder("TASK\tFROM\tTO\n");
    for (TaskMove move : moves) {
      table.append(
          cell(move.getName())
              + "\t"
              + cell(move.getFromNode())
              + "\t"
              + cell(move.getToNode())
              + "\n");
    }
    return ColumnAligner.align(table.toString());
  }

  private static String cell(String text) {
    return Printable.of(text.replace('\t', ' '));
  }

  static String tasks(int count) {
    return count + (count == 1 ? " task" : " tasks");
  }
}
