package dev.swarm.cli.client.command.task;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.StatusWarnings;
import java.util.HashSet;
import java.util.Set;

/**
 * Prints the warnings found in tasks' status messages to standard error: each once, and at most 50.
 * Skips tasks marked for shutdown or removal.
 */
public final class TaskWarningPrinter {
  private static final int LINES_MAX = 50;
  private static final Set<String> RETIRED = Set.of("shutdown", "remove");

  private final CommandContext commandContext;
  private final ObjectNameCache objectNameCache;
  private final Set<String> printed = new HashSet<>();

  public TaskWarningPrinter(CommandContext commandContext, ObjectNameCache objectNameCache) {
    this.commandContext = commandContext;
    this.objectNameCache = objectNameCache;
  }

  public void print(Iterable<JsonNode> tasks) {
    for (JsonNode json : tasks) {
      TaskView task = RecordJson.readResponse(TaskView.class, json);
      if (RETIRED.contains(task.desiredState())) {
        continue;
      }
      for (String warning : StatusWarnings.in(task.status().message())) {
        String line =
            "Warning: service %s on node %s: %s"
                .formatted(
                    objectNameCache.service(task.serviceId()),
                    objectNameCache.node(task.nodeId()),
                    warning);
        if (printed.size() < LINES_MAX && printed.add(line)) {
          commandContext.warn(Printable.of(line));
        }
      }
    }
  }
}
