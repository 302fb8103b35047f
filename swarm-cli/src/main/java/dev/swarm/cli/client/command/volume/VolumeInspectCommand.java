package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code swarm volume inspect}, which prints one object for a cluster volume, and one
 * for each copy of a volume.
 */
public final class VolumeInspectCommand {
  private VolumeInspectCommand() {}

  public static Command command() {
    return Command.of(
        "volume inspect",
        "VOLUME [VOLUME...]",
        1,
        Command.ANY,
        "Show the details of a cluster volume, or of each copy of a volume",
        List.of(
            Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
            VolumeRequests.nodeFlag("node", "Only show this node's copy"),
            VolumeRequests.SIZE),
        VolumeInspectCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> names)
      throws IOException {
    List<JsonNode> found = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (String name : names) {
      Optional<JsonNode> clusterVolume =
          flags.has("node") ? Optional.empty() : ClusterVolumeRequests.findJson(context, name);
      clusterVolume.ifPresent(found::add);
      List<JsonNode> copies = VolumeRequests.list(context, flags, name);
      found.addAll(copies);
      if (copies.isEmpty() && clusterVolume.isEmpty()) {
        missing.add(name);
      }
    }
    context.print(InspectOutputFormatter.render(found, flags.text("format")));
    missing.forEach(name -> context.warn("no such volume: " + name));
    return missing.isEmpty() ? 0 : 1;
  }
}
