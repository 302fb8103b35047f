package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.spec.ClusterVolumeFlags;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm volume create}, which creates a cluster volume. */
public final class VolumeCreateCommand {
  private VolumeCreateCommand() {}

  public static Command command() {
    return Command.of(
        "volume create",
        "VOLUME",
        1,
        1,
        "Create a cluster volume, and wait for its CSI driver",
        ClusterVolumeFlags.all(),
        VolumeCreateCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    VolumeSpec spec = ClusterVolumeFlags.spec(flags, operands.getFirst());
    context.requireNativeManagers("create a cluster volume");
    Volume volume =
        ClusterVolumeJsonMappings.read(
            context
                .api()
                .post(
                    RequestTarget.of("volumes", "create"),
                    ClusterVolumeJsonMappings.CREATE.write(spec)));
    DaemonPoller.requireSuccess(ClusterVolumeRequests.awaitCreation(context, volume));
    context.line(operands.getFirst());
    return 0;
  }
}
