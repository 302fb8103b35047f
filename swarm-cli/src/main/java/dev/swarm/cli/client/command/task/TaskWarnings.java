package dev.swarm.cli.client.command.task;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.Names;
import dev.swarm.core.text.Printable;
import dev.swarm.core.text.StatusWarnings;
import java.util.HashSet;
import java.util.Set;

/** Prints the warnings that workers report for current tasks to standard error, each one once. */
public final class TaskWarnings {
  private static final int LINES_MAX = 50;
  private static final Set<String> RETIRED = Set.of("shutdown", "remove");

  private final Context context;
  private final Names names;
  private final Set<String> printed = new HashSet<>();

  public TaskWarnings(Context context, Names names) {
    this.context = context;
    this.names = names;
  }

  /** Prints the warnings of {@code tasks} that this object has not printed before. */
  public void print(Iterable<JsonNode> tasks) {
    for (JsonNode task : tasks) {
      if (RETIRED.contains(task.path("DesiredState").asText())) {
        continue;
      }
      for (String warning : StatusWarnings.in(task.path("Status").path("Message").asText())) {
        String line =
            "Warning: service %s on node %s: %s"
                .formatted(
                    names.service(task.path("ServiceID").asText()),
                    names.node(task.path("NodeID").asText()),
                    warning);
        if (printed.size() < LINES_MAX && printed.add(line)) {
          context.warn(Printable.of(line));
        }
      }
    }
  }
}
