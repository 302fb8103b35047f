package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.ClusterVolumeFormatter;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Implements {@code swarm volume ls}, which prints one line for each copy of a volume, and for each
 * cluster volume.
 */
public final class VolumeLsCommand {
  private VolumeLsCommand() {}

  public static Command command() {
    return Command.of(
        "volume ls",
        "",
        0,
        0,
        "List the named volumes of all nodes, and the cluster volumes",
        List.of(
            Flag.toggle("cluster", "Only list cluster volumes, with their group and availability"),
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
            VolumeRequests.nodeFlag("node", "Only list this node's volumes"),
            Flag.toggle("quiet", "Only display names").withLetter('q'),
            VolumeRequests.SIZE),
        VolumeLsCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (flags.on("cluster") && (flags.has("node") || flags.on("size"))) {
      throw UsageError.conflict("--cluster cannot be combined with --node or --size");
    }
    List<JsonNode> copies =
        flags.on("cluster") ? List.of() : VolumeRequests.list(context, flags, "");
    List<JsonNode> clusterVolumes =
        flags.has("node") ? List.of() : ClusterVolumeRequests.listJson(context);
    String format = flags.text("format");
    if (flags.on("quiet") && (format.isEmpty() || format.equals("table"))) {
      Stream.concat(copies.stream(), clusterVolumes.stream())
          .map(volume -> volume.path("Name").asText())
          .distinct()
          .forEach(name -> VolumeRequests.print(context, name));
    } else if (flags.on("cluster")) {
      context.print(ClusterVolumeFormatter.table(clusterVolumes, format));
    } else {
      context.print(VolumeFormatter.table(copies, clusterVolumes, format, flags.on("size")));
    }
    return 0;
  }
}
