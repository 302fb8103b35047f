package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import dev.swarm.core.progress.ClusterVolumeProgress;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends the requests about cluster volumes, none of which can reach an engine's volume. */
public final class ClusterVolumeRequests {
  private ClusterVolumeRequests() {}

  static RequestTarget target(String nameOrId) {
    return RequestTarget.of("volumes", nameOrId).with("cluster", "1");
  }

  public static List<Volume> list(CommandContext context) throws IOException {
    return listJson(context).stream().map(ClusterVolumeJsonMappings::read).toList();
  }

  /** Like {@link #list}, without protobuf, which is slow to start. */
  static List<JsonNode> listJson(CommandContext context) throws IOException {
    if (!context.hasNativeManagers()) {
      return List.of();
    }
    return context
        .api()
        .get(RequestTarget.of("volumes").with("cluster", "1"))
        .path("Volumes")
        .valueStream()
        .filter(volume -> volume.hasNonNull("ClusterVolume"))
        .toList();
  }

  static Optional<Volume> find(CommandContext context, String nameOrId) throws IOException {
    return findJson(context, nameOrId).map(ClusterVolumeJsonMappings::read);
  }

  static Optional<JsonNode> findJson(CommandContext context, String nameOrId) throws IOException {
    if (!context.hasNativeManagers()) {
      return Optional.empty();
    }
    try {
      return Optional.of(context.api().get(target(nameOrId)));
    } catch (DaemonErrorException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Waits until the driver has created the volume, or has failed. */
  static Progress awaitCreation(CommandContext context, Volume volume) throws IOException {
    return await(context, volume, now -> ClusterVolumeProgress.ofCreation(volume, now));
  }

  /** Removes a volume, and waits until the driver has deleted it. Throws the driver's error. */
  public static void remove(CommandContext context, Volume volume, boolean force)
      throws IOException {
    RequestTarget target = target(volume.getId());
    context.api().delete(force ? target.with("force", "1") : target);
    Progress removal = await(context, volume, ClusterVolumeProgress::ofRemoval);
    if (removal.getState() == Progress.State.FAILED) {
      throw new DaemonErrorException(500, removal.getMessage());
    }
  }

  private static Progress await(
      CommandContext context, Volume volume, Function<Optional<Volume>, Progress> progressOf)
      throws IOException {
    DaemonPoller poller =
        new DaemonPoller(context, "cluster volume " + volume.getSpec().getAnnotations().getName());
    ProgressDisplay display = new ProgressDisplay(context.err(), ProgressDisplay.OutputMode.PLAIN);
    return poller.await(
        () -> progressOf.apply(find(context, volume.getId())),
        progress -> poller.explain(display, progress));
  }
}
