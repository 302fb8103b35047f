package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Waits until the moves of a rebalance or restart have finished, and prints their progress. */
final class TaskMoveWaiter {
  private final CommandContext commandContext;
  private final DaemonPoller poller;
  private final JsonNode plan;
  private final boolean quiet;
  private final Map<String, String> shown = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  private TaskMoveWaiter(CommandContext commandContext, JsonNode plan, boolean quiet) {
    this.commandContext = commandContext;
    this.poller = new DaemonPoller(commandContext, "tasks to be replaced");
    this.plan = plan;
    this.quiet = quiet;
  }

  /**
   * Waits for the moves in {@code plan}, the daemon's response to a rebalance or restart request.
   *
   * @return a message for each replacement that failed and each task that was not replaced
   */
  static List<String> await(CommandContext commandContext, JsonNode plan, boolean quiet)
      throws IOException {
    try (InterruptHook _ =
        InterruptHook.install(
            commandContext.err(),
            () -> "\nThe managers continue to replace the tasks; see 'swarm service ps'.\n")) {
      return new TaskMoveWaiter(commandContext, plan, quiet).run();
    }
  }

  /** Prints the problems that {@link #await} returned, and returns the command's exit code. */
  static int report(CommandContext commandContext, List<String> problems) {
    problems.forEach(problem -> commandContext.warn(Printable.of(problem)));
    return problems.isEmpty() ? 0 : 1;
  }

  private List<String> run() throws IOException {
    Set<String> open = new LinkedHashSet<>();
    plan.path("Moves").forEach(move -> open.add(move.path("ServiceID").asText()));
    while (!open.isEmpty()) {
      for (String service : List.copyOf(open)) {
        try {
          if (hasFinished(service)) {
            open.remove(service);
          }
        } catch (DaemonErrorException e) {
          if (!e.notFound()) {
            throw e;
          }
          open.remove(service); // removed meanwhile, together with its moves
        }
      }
      if (!open.isEmpty()) {
        poller.pause();
      }
    }
    return problems;
  }

  private boolean hasFinished(String service) throws IOException {
    JsonNode progress =
        poller.get(
            RequestTarget.of("services", service, "moves")
                .with("since", plan.path("StartedAtMillis").asText()));
    for (JsonNode move : progress.path("Active")) {
      String name = move.path("Name").asText();
      String status = move.path("Status").asText();
      if (!quiet && !status.equals(shown.put(name, status))) {
        commandContext.line(Printable.of(name + ": " + status));
      }
    }
    if (progress.path("Remaining").asInt() > 0) {
      return false;
    }
    Set<String> running = runningTasks(service);
    for (JsonNode move : plan.path("Moves")) {
      // The failures also cover replicas that this plan did not move.
      progress
          .path("Failures")
          .valueStream()
          .map(JsonNode::asText)
          .filter(failure -> failure.startsWith(move.path("Name").asText() + " "))
          .forEach(problems::add);
      if (running.contains(move.path("TaskID").asText())) {
        problems.add(
            "%s was not replaced and still runs on %s"
                .formatted(move.path("Name").asText(), move.path("From").asText()));
      }
    }
    return true;
  }

  private Set<String> runningTasks(String service) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", service);
    CommandContext.filter(filters, "desired-state", "running");
    Set<String> ids = new HashSet<>();
    poller
        .get(CommandContext.filtered(RequestTarget.of("tasks"), filters))
        .forEach(task -> ids.add(task.path("ID").asText()));
    return ids;
  }
}
