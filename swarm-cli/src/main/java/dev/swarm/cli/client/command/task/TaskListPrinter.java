package dev.swarm.cli.client.command.task;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.render.TaskTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.util.List;
import java.util.function.Function;

/** Provides the flags and the output that {@code task ls} and the {@code ps} commands share. */
public final class TaskListPrinter {
  private TaskListPrinter() {}

  public static List<Flag> flags() {
    return List.of(
        Flag.list("filter", "filter", "Filter the output (\"desired-state=running\")")
            .withLetter('f'),
        Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
        Flag.toggle("no-resolve", "Show IDs instead of names"),
        Flag.toggle("no-trunc", "Do not truncate the output"),
        Flag.toggle("quiet", "Only display task IDs").withLetter('q'));
  }

  public static void print(
      CommandContext commandContext, ParsedFlags parsedFlags, Iterable<JsonNode> tasks) {
    print(
        commandContext,
        parsedFlags,
        tasks,
        List.of(),
        List.of(),
        options -> TaskTableFormatter.render(tasks, options));
  }

  /**
   * Like the other {@code print}, with another table, which needs the responses to {@code
   * requests}. The tasks of {@code services} are named as in their Compose file.
   */
  public static void print(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      Iterable<JsonNode> tasks,
      List<JsonNode> services,
      List<RequestTarget> requests,
      Function<TaskTableFormatter.Options, String> table) {
    ObjectNameCache objectNameCache =
        new ObjectNameCache(commandContext, !parsedFlags.on("no-resolve"));
    objectNameCache.useDisplayNames(services);
    objectNameCache.prefetch(tasks, requests);
    TaskTableFormatter.Options options =
        new TaskTableFormatter.Options(
            ListCommandFlags.format(parsedFlags),
            parsedFlags.on("no-trunc") || parsedFlags.on("quiet"),
            objectNameCache::service,
            objectNameCache::node,
            commandContext.clientEnvironment().clock().instant());
    commandContext.print(table.apply(options));
    if (!parsedFlags.on("quiet") && !parsedFlags.has("format")) {
      new TaskWarningPrinter(commandContext, objectNameCache).print(tasks);
    }
  }
}
