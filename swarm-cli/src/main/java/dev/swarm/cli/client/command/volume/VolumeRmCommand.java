package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code swarm volume rm}, which deletes a cluster volume or one node's copy of a
 * volume.
 */
public final class VolumeRmCommand {
  private VolumeRmCommand() {}

  public static Command command() {
    return Command.of(
        "volume rm",
        "VOLUME [VOLUME...]",
        1,
        Command.ANY,
        "Delete a cluster volume, or a copy of a volume, that no task uses",
        List.of(
            Flag.toggle(
                    "force",
                    "Also delete the current copy of an existing service, or a copy with writes of"
                        + " its own; forget a copy on an unreachable node; forget a cluster volume"
                        + " without deleting its data")
                .withLetter('f'),
            VolumeRequests.nodeFlag("node", "Node whose copy to delete, if there are several")),
        (context, flags, names) -> context.forEach(names, name -> remove(context, flags, name)));
  }

  private static void remove(CommandContext context, ParsedFlags flags, String name)
      throws IOException {
    Optional<Volume> clusterVolume =
        flags.has("node") ? Optional.empty() : ClusterVolumeRequests.find(context, name);
    if (clusterVolume.isPresent()) {
      removeClusterVolume(context, clusterVolume.get(), name, flags.on("force"));
    } else {
      removeCopy(context, flags, name);
    }
    context.line(name);
  }

  private static void removeClusterVolume(
      CommandContext context, Volume volume, String name, boolean force) throws IOException {
    List<VolumeCopy> copies =
        name.equals(volume.getSpec().getAnnotations().getName())
            ? VolumeJsonMappings.readList(
                    context.api().get(RequestTarget.of("swarm", "volumes").with("name", name)))
                .getCopiesList()
            : List.of();
    if (!copies.isEmpty()) {
      throw new DaemonErrorException(
          409,
          "cannot remove volume %s: that name means a cluster volume and a copy on node %s; specify the copy's node (--node) or the cluster volume's ID (%s)"
              .formatted(name, copies.getFirst().getNodeName(), volume.getId()));
    }
    ClusterVolumeRequests.remove(context, volume, force);
  }

  private static void removeCopy(CommandContext context, ParsedFlags flags, String name)
      throws IOException {
    RequestTarget target =
        VolumeRequests.onNode(
            context, RequestTarget.of("swarm", "volumes", name), flags.text("node"));
    context.api().delete(flags.on("force") ? target.with("force", "1") : target);
  }
}
