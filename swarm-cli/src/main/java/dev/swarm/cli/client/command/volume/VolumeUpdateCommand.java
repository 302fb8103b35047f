package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.ClusterVolumeFlags;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import dev.swarm.cli.terminal.Deadline;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Implements {@code swarm volume update}, which changes a cluster volume's availability. */
public final class VolumeUpdateCommand {
  private static final int TRIES_MAX = 20;

  private VolumeUpdateCommand() {}

  public static Command command() {
    return Command.of(
        "volume update",
        "VOLUME",
        1,
        1,
        "Change whether tasks may use a cluster volume",
        List.of(ClusterVolumeFlags.AVAILABILITY.withoutDefault()),
        VolumeUpdateCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (flags.text("availability").isEmpty()) {
      throw UsageError.conflict("'swarm volume update' requires --availability");
    }
    VolumeAvailability availability = ClusterVolumeFlags.availability(flags);
    // Each attachment changes the volume's version.
    context.line(
        Deadline.afterAttempts(TRIES_MAX, Duration.ofMillis(20), "the volume")
            .retry(
                () -> update(context, operands.getFirst(), availability),
                failure -> failure instanceof DaemonErrorException e && e.isVersionConflict()));
    return 0;
  }

  private static String update(CommandContext context, String name, VolumeAvailability availability)
      throws IOException {
    Volume volume =
        ClusterVolumeRequests.find(context, name)
            .orElseThrow(() -> new IOException("no such cluster volume: " + name));
    context
        .api()
        .put(
            ClusterVolumeRequests.target(volume.getId())
                .with("version", Long.toString(volume.getMeta().getVersion().getIndex())),
            ClusterVolumeJsonMappings.update(
                volume.getSpec().toBuilder().setAvailability(availability).build()));
    return name;
  }
}
