package dev.swarm.cli.client.command.task;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.ListFlags;
import dev.swarm.cli.client.command.framework.Names;
import dev.swarm.cli.client.render.TaskTable;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** Provides the flags and the output that {@code task ls} and the {@code ps} commands share. */
public final class TaskListing {
  private TaskListing() {}

  public static List<Flag> flags() {
    return List.of(
        Flag.list("filter", "filter", "Filter the output (\"desired-state=running\")").or('f'),
        Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
        Flag.toggle("no-resolve", "Show IDs instead of names"),
        Flag.toggle("no-trunc", "Do not truncate the output"),
        Flag.toggle("quiet", "Only display task IDs").or('q'));
  }

  public static void print(Context context, Flags flags, Iterable<JsonNode> tasks) {
    Names names = new Names(context, !flags.on("no-resolve"));
    TaskTable.Options options =
        new TaskTable.Options(
            ListFlags.format(flags),
            flags.on("no-trunc") || flags.on("quiet"),
            names::service,
            names::node,
            context.surroundings().clock().instant());
    context.print(TaskTable.render(tasks, options));
    if (!flags.on("quiet") && !flags.has("format")) {
      new TaskWarnings(context, names).print(tasks);
    }
  }
}
