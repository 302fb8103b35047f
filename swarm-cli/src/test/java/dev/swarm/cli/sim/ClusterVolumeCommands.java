package dev.swarm.cli.sim;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.spec.ClusterVolumeFlags;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.ClusterVolume;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.GetVolumeRequest;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.UpdateVolumeRequest;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Runs the {@code swarm volume} commands for cluster volumes. */
record ClusterVolumeCommands(SimClient client) {
  boolean handles() {
    return switch (client.line().name()) {
      case "swarm volume create", "swarm volume update" -> true;
      case "swarm volume rm" -> volume().isPresent();
      default -> false;
    };
  }

  private Optional<ClusterVolume> volume() {
    return ClusterVolumes.named(client.state(), client.line().target());
  }

  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    if (line.name().equals("swarm volume create")) {
      VolumeSpec.Builder spec = ClusterVolumeFlags.spec(flags(), line.target()).toBuilder();
      // No flag names a disk, as a deploy or a program can.
      spec.setDiskName(spec.getAnnotations().getLabelsOrDefault("disk", ""));
      return client.submit(
          ControlGrpc.getCreateVolumeMethod(),
          CreateVolumeRequest.newBuilder().setSpec(spec).build());
    }
    String id = volume().orElseThrow(() -> SimClient.refusal("no such volume")).state().getId();
    return line.name().equals("swarm volume rm")
        ? client.submit(
            ControlGrpc.getRemoveVolumeMethod(),
            RemoveVolumeRequest.newBuilder().setVolumeId(id).setForce(line.has("force")).build())
        : client
            .call(
                ControlGrpc.getGetVolumeMethod(),
                GetVolumeRequest.newBuilder().setVolumeId(id).build())
            .thenCompose(reply -> update(reply.getVolume()));
  }

  private CompletionStage<Result> update(Volume volume) {

    return client.submit(
        ControlGrpc.getUpdateVolumeMethod(),
        UpdateVolumeRequest.newBuilder()
            .setVolumeId(volume.getId())
            .setVolumeVersion(volume.getMeta().getVersion())
            .setSpec(
                volume.getSpec().toBuilder()
                    .setAvailability(ClusterVolumeFlags.availability(flags())))
            .build());
  }

  private ParsedFlags flags() {
    return CommandLineParser.parse(ClusterVolumeFlags.all(), false, client.line().flags()).flags();
  }
}
