package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.client.command.framework.ProgressDisplay.OutputMode;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.progress.PolledMoves;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.TaskMove;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Waits until the moves of a rebalance or restart have finished, and prints their progress. */
final class TaskMoveWaiter {
  private final CommandContext context;
  private final PolledMoves moves;
  private final String since;
  private final ProgressDisplay display;

  private TaskMoveWaiter(CommandContext context, MovePlan plan, boolean quiet) {
    this.context = context;
    this.moves = new PolledMoves(plan);
    this.since = Long.toString(plan.getStartedAtMillis());
    this.display = new ProgressDisplay(context.out(), quiet ? OutputMode.SILENT : OutputMode.PLAIN);
  }

  /** Sends a rebalance or restart request. */
  static MovePlan start(CommandContext context, RequestTarget target, @Nullable JsonNode request)
      throws IOException {
    return TaskMoveJsonMappings.PLAN.readResponse(
        MovePlan.class, context.api().post(target, request));
  }

  /** Waits for the plan's moves, and returns their {@linkplain PolledMoves#problems problems}. */
  static List<String> await(CommandContext context, MovePlan plan, boolean quiet)
      throws IOException {
    try (InterruptHook _ =
        InterruptHook.install(
            context.err(),
            () -> "\nThe managers continue to replace the tasks; see 'swarm service ps'.\n")) {
      return new DaemonPoller(context, "tasks to be replaced")
          .await(new TaskMoveWaiter(context, plan, quiet)::poll, PolledMoves::progress)
          .problems();
    }
  }

  /** Prints the problems that {@link #await} returned, and returns the command's exit code. */
  static int report(CommandContext context, List<String> problems) {
    problems.forEach(problem -> context.warn(Printable.of(problem)));
    return problems.isEmpty() ? 0 : 1;
  }

  private PolledMoves poll() throws IOException {
    for (String service : moves.unfinished()) {
      try {
        JsonNode json =
            context.api().get(RequestTarget.of("services", service, "moves").with("since", since));
        var listed = TaskMoveJsonMappings.PROGRESS.readResponse(ListMovesResponse.class, json);
        for (TaskMove move : listed.getActiveList()) {
          display.show(Line.plain(Printable.of(move.getName()), Printable.of(move.getStatus())));
        }
        moves.update(service, listed, listed.getRemaining() > 0 ? Set.of() : runningTasks(service));
      } catch (DaemonErrorException e) {
        if (!e.notFound()) {
          throw e;
        }
        moves.removed(service);
      }
    }
    return moves;
  }

  private Set<String> runningTasks(String service) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", service);
    CommandContext.filter(filters, "desired-state", "running");
    JsonNode tasks = context.api().get(CommandContext.filtered(RequestTarget.of("tasks"), filters));
    return TaskJsonMappings.TASK.readResponses(Task.class, tasks).stream()
        .map(Task::getId)
        .collect(Collectors.toSet());
  }
}
