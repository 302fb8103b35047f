package dev.swarm.core.loop;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Formats a controller's actions and their causes as one log line, such as {@code slot 2 of service
 * web: 1 marked for shutdown, 1 created (node drained: n1)}.
 */
public final class PlanSummary {
  private static final int CAUSES_MAX = 4;

  private final Snapshot before;

  private PlanSummary(Snapshot before) {
    this.before = before;
  }

  public static String of(Key key, List<Command> commands, Snapshot before) {
    return new PlanSummary(before).line(key, commands);
  }

  private String line(Key key, List<Command> commands) {
    Map<Cause, Map<String, Integer>> done = new LinkedHashMap<>();
    for (Command command : commands) {
      done.computeIfAbsent(command.cause(), cause -> new LinkedHashMap<>())
          .merge(verb(command), 1, Integer::sum);
    }
    String summary =
        done.entrySet().stream()
            .limit(CAUSES_MAX)
            .map(entry -> counts(entry.getValue()) + " (" + words(entry.getKey()) + ")")
            .collect(Collectors.joining("; "));
    String rest =
        done.size() > CAUSES_MAX ? "; " + (done.size() - CAUSES_MAX) + " more causes" : "";
    return key.describe(before) + ": " + summary + rest;
  }

  private static String counts(Map<String, Integer> counts) {
    return counts.entrySet().stream()
        .map(entry -> entry.getValue() + " " + entry.getKey())
        .collect(Collectors.joining(", "));
  }

  private String words(Cause cause) {
    return cause.words(before::nodeName);
  }

  private static String verb(Command command) {
    return switch (command) {
      case Command.Create create -> "created";
      case Command.Draw(Command.Placed drawing, Cause cause) -> "created";
      case Command.Make(Change.AdvanceTask advance, Cause cause) -> verb(advance);
      case Command.Make(Change.AssignTask change, Cause cause) -> "assigned";
      case Command.Make(Change.RemoveTask change, Cause cause) -> "deleted";
      case Command.Make(Change.PutService change, Cause cause) -> "update status changed";
      case Command.Make(Change.PutMove put, Cause cause) ->
          put.move()
              .map(move -> move.started() ? "move started" : "move queued")
              .orElse("move ended");
      case Command.Make make -> "changed";
      case Command.Draw draw -> "changed";
    };
  }

  private static String verb(Change.AdvanceTask advance) {
    if (advance.desired() == TaskState.NEW) {
      boolean waits = advance.status().filter(status -> !status.state().isTerminal()).isPresent();
      return waits ? "pending reason updated" : "marked as ended";
    }
    return advance.desired().isRunnable() ? "started" : "marked for shutdown";
  }
}
