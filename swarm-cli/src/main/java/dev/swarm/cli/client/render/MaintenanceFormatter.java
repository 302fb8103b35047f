package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.text.Printable;
import java.util.ArrayList;
import java.util.List;

/** Formats the status and the progress lines of {@code swarm node maintain}. */
public final class MaintenanceFormatter {
  private MaintenanceFormatter() {}

  /** Returns the table and summary of {@code --status}. */
  public static String render(JsonNode status) {
    if (status.path("State").asText().equals("none")) {
      return "No maintenance has been started in this swarm.\n";
    }
    StringBuilder table = new StringBuilder("NODE\tPHASE\n");
    for (JsonNode node : status.path("Nodes")) {
      table
          .append(Printable.of(node.path("Name").asText()))
          .append('\t')
          .append(TableValueFormatter.capitalize(node.path("Phase").asText()))
          .append('\n');
    }
    return ColumnAligner.align(table.toString()) + summary(status) + "\n";
  }

  /** Returns the run's outcome and, if it is unfinished, how to continue. */
  public static String summary(JsonNode status) {
    String message = Printable.lines(status.path("Message").asText());
    return switch (status.path("State").asText()) {
      case "completed" -> {
        List<String> skipped = names(status, "skipped");
        int done = names(status, "done").size();
        yield "Maintained "
            + done
            + (done == 1 ? " node" : " nodes")
            + (skipped.isEmpty() ? "." : "; skipped " + String.join(", ", skipped) + ".");
      }
      case "running" ->
          "The maintenance is in progress. If its client has ended, continue with 'swarm node"
              + " maintain --resume --run COMMAND'.";
      case "stopped" ->
          sentence(message)
              + "\nContinue with 'swarm node maintain --resume --run COMMAND' (add --skip to leave"
              + " this node out), or end the run with --abort.";
      default -> sentence(message);
    };
  }

  /** Returns the first line of a run: its nodes in their expected order. */
  public static String plan(JsonNode status) {
    List<String> names = new ArrayList<>();
    names.add(Printable.of(status.path("Current").path("Name").asText()));
    names.addAll(names(status, "queued"));
    return "Maintaining " + String.join(", ", names);
  }

  /** Describes what happens to the current node; empty for a step that takes no time. */
  public static String progress(JsonNode status) {
    JsonNode current = status.path("Current");
    String waitingFor = status.path("Message").asText();
    String text =
        !waitingFor.isEmpty()
            ? "waiting for " + waitingFor
            : switch (current.path("Phase").asText()) {
              case "draining" -> "draining";
              case "command" -> "running the command";
              case "resuming" -> "checking whether the host has rebooted";
              default -> "";
            };
    return text.isEmpty() ? "" : current.path("Name").asText() + ": " + text;
  }

  /** Whether the maintenance of {@code node}, an entry of an earlier status, has succeeded. */
  public static boolean isDone(JsonNode status, JsonNode node) {
    for (JsonNode each : status.path("Nodes")) {
      if (each.path("ID").equals(node.path("ID"))) {
        return each.path("Phase").asText().equals("done");
      }
    }
    return false;
  }

  private static List<String> names(JsonNode status, String phase) {
    List<String> names = new ArrayList<>();
    for (JsonNode node : status.path("Nodes")) {
      if (node.path("Phase").asText().equals(phase)) {
        names.add(Printable.of(node.path("Name").asText()));
      }
    }
    return names;
  }

  private static String sentence(String message) {
    return message.isEmpty()
        ? message
        : Character.toUpperCase(message.charAt(0)) + message.substring(1) + ".";
  }
}
