package dev.swarm.cli.client.render;

import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.MaintenanceRun.State;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.NodeMaintenance.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the status and the progress lines of {@code swarm node maintain}. */
public final class MaintenanceFormatter {
  private MaintenanceFormatter() {}

  /** Returns the table and summary of {@code --status}. */
  public static String render(MaintenanceStatus status) {
    if (status.getState() == State.NONE) {
      return "No maintenance has been started in this swarm.\n";
    }
    StringBuilder table = new StringBuilder("NODE\tPHASE\n");
    for (MaintenanceStatus.Entry node : status.getNodesList()) {
      table
          .append(Printable.of(node.getName()))
          .append('\t')
          .append(TableValueFormatter.capitalize(node.getPhase().name().toLowerCase(Locale.ROOT)))
          .append('\n');
    }
    return ColumnAligner.align(table.toString()) + summary(status) + "\n";
  }

  /** Returns the run's outcome and, if it is unfinished, how to continue. */
  public static String summary(MaintenanceStatus status) {
    String message = Printable.lines(status.getMessage());
    return switch (status.getState()) {
      case COMPLETED -> {
        List<String> skipped = names(status, Phase.SKIPPED);
        int done = names(status, Phase.DONE).size();
        yield "Maintained "
            + done
            + (done == 1 ? " node" : " nodes")
            + (skipped.isEmpty() ? "." : "; skipped " + String.join(", ", skipped) + ".");
      }
      case RUNNING ->
          "The maintenance is in progress. If its client has ended, continue with 'swarm node"
              + " maintain --resume --run COMMAND' and the run's --local, --sudo or SSH flags.";
      case STOPPED ->
          sentence(message)
              + "\n"
              + "Continue with 'swarm node maintain --resume --run COMMAND' and the run's --local,"
              + " --sudo or SSH flags (add --skip to leave this node out), or end the run with"
              + " --abort.";
      default -> sentence(message);
    };
  }

  /** Returns the first line of a run: its nodes in their expected order. */
  public static String plan(MaintenanceStatus status) {
    List<String> names = new ArrayList<>();
    names.add(Printable.of(status.getCurrent().getName()));
    names.addAll(names(status, Phase.QUEUED));
    return "Maintaining " + String.join(", ", names);
  }

  /** Describes what happens to the current node; empty for a step that takes no time. */
  public static String progress(MaintenanceStatus status) {
    MaintenanceStatus.Entry current = status.getCurrent();
    String waitingFor = status.getMessage();
    String text =
        !waitingFor.isEmpty()
            ? "waiting for " + waitingFor
            : switch (current.getPhase()) {
              case DRAINING -> "draining";
              case COMMAND -> "running the command";
              case RESUMING -> "checking whether the host has rebooted";
              default -> "";
            };
    return text.isEmpty() ? "" : current.getName() + ": " + text;
  }

  /** Whether the maintenance of {@code node}, an entry of an earlier status, has succeeded. */
  public static boolean isDone(MaintenanceStatus status, MaintenanceStatus.Entry node) {
    return status.getNodesList().stream()
        .anyMatch(each -> each.getId().equals(node.getId()) && each.getPhase() == Phase.DONE);
  }

  private static List<String> names(MaintenanceStatus status, Phase phase) {
    return status.getNodesList().stream()
        .filter(node -> node.getPhase() == phase)
        .map(node -> Printable.of(node.getName()))
        .toList();
  }

  private static String sentence(String message) {
    return message.isEmpty()
        ? message
        : Character.toUpperCase(message.charAt(0)) + message.substring(1) + ".";
  }
}
