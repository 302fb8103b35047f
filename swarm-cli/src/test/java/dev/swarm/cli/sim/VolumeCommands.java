package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs the {@code swarm volume} commands. */
record VolumeCommands(SimClient client) {
  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    VolumeReference volume =
        VolumeReference.newBuilder()
            .setName(line.target())
            .setNode(line.value("from").or(() -> line.value("node")).orElseGet(this::defaultSource))
            .build();
    return switch (line.name()) {
      case "swarm volume move" ->
          line.has("cancel")
              ? client.submit(VolumesGrpc.getCancelVolumeMoveMethod(), volume)
              : client
                  .call(
                      VolumesGrpc.getMoveVolumeMethod(),
                      MoveVolumeRequest.newBuilder()
                          .setVolume(volume)
                          .setDestination(line.operands().getLast())
                          .build())
                  .thenCompose(move ->
                      client.await(
                          VolumesGrpc.getGetVolumeMoveMethod(),
                          volume,
                          latest -> MoveProgress.of(move, latest)));
      case "swarm volume rm" ->
          client.submit(
              VolumesGrpc.getRemoveVolumeMethod(),
              RemoveVolumeRequest.newBuilder()
                  .setVolume(volume)
                  .setForce(line.has("force"))
                  .build());
      case "swarm volume resolve" ->
          client.submit(
              VolumesGrpc.getResolveVolumeMethod(),
              ResolveVolumeRequest.newBuilder()
                  .setName(line.target())
                  .setKeepNode(line.value("keep").orElse(""))
                  .build());
      case "swarm volume export" ->
          client.submit(
              VolumesGrpc.getExportVolumeMethod(),
              VolumeFrame.newBuilder()
                  .setExportRequest(
                      ExportVolumeRequest.newBuilder().setVolume(volume).setStopWriters(true))
                  .build());
      case "swarm volume import" ->
          client.submit(
              VolumesGrpc.getImportVolumeMethod(),
              VolumeFrame.newBuilder()
                  .setImportRequest(ImportVolumeRequest.newBuilder().setVolume(volume))
                  .build());
      default -> throw client.unknownCommand();
    };
  }

  /** Like the real service, finds a volume without a node if only one node has its data. */
  private String defaultSource() {
    List<NodeVolume> copies = Volumes.withData(client.state(), client.line().target());
    return client.line().name().equals("swarm volume move") && copies.size() == 1
        ? client.state().nodeName(copies.getFirst().node())
        : "";
  }
}
