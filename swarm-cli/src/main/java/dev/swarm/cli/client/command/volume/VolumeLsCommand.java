package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.VolumeCopy;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm volume ls}, which prints one line for each copy of a volume. */
public final class VolumeLsCommand {
  private VolumeLsCommand() {}

  public static Command command() {
    return Command.of(
        "volume ls",
        "",
        0,
        0,
        "List the named volumes of all nodes",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
            VolumeRequests.nodeFlag("node", "Only list this node's volumes"),
            Flag.toggle("quiet", "Only display names").withLetter('q'),
            VolumeRequests.SIZE),
        VolumeLsCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    List<VolumeCopy> copies = VolumeRequests.list(context, flags, "");
    String format = flags.text("format");
    if (flags.on("quiet") && (format.isEmpty() || format.equals("table"))) {
      copies.stream()
          .map(VolumeCopy::getName)
          .distinct()
          .forEach(name -> VolumeRequests.print(context, name));
    } else {
      context.print(VolumeFormatter.table(copies, format, flags.on("size")));
    }
    return 0;
  }
}
