package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.progress.BackupProgress;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperationId;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.DisableBackupsRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the commands for backups in a repository. */
record BackupCommands(SimClient client) {
  static boolean handles(ScriptLine line) {
    return line.name().startsWith("swarm backup ")
        || line.name().equals("swarm volume restore")
        || (line.name().equals("swarm restore") && line.has("from"));
  }

  CompletionStage<Operation.Result> run() {
    ScriptLine line = client.line();
    return switch (line.name()) {
      case "swarm backup enable" -> {
        EnableBackupsRequest.Builder request = EnableBackupsRequest.newBuilder();
        request
            .getSettingsBuilder()
            .setRepository(line.target())
            .setSchedule(line.value("schedule").orElse(""))
            .getCredentialsBuilder()
            .setS3AccessKeyId("key")
            .setS3SecretAccessKey("secret");
        yield await(
            client
                .call(BackupsGrpc.getEnableBackupsMethod(), request.build())
                .thenApply(EnableBackupsResponse::getOperation));
      }
      case "swarm backup update" -> {
        EnableBackupsRequest.Builder request =
            EnableBackupsRequest.newBuilder().setNewAddress(line.value("repository").orElse(""));
        request
            .getSettingsBuilder()
            .setSchedule(line.value("schedule").orElse(""))
            .setImage(line.value("image").orElse(""));
        yield await(
            client
                .call(BackupsGrpc.getEnableBackupsMethod(), request.build())
                .thenApply(EnableBackupsResponse::getOperation));
      }
      case "swarm backup run" ->
          await(
              client.call(BackupsGrpc.getRunBackupMethod(), RunBackupRequest.getDefaultInstance()));
      case "swarm backup disable" ->
          client.submit(
              BackupsGrpc.getDisableBackupsMethod(), DisableBackupsRequest.getDefaultInstance());
      case "swarm volume restore" ->
          await(
              client.call(
                  BackupsGrpc.getRestoreVolumeMethod(),
                  RestoreVolumeRequest.newBuilder()
                      .setName(line.operands().size() == 1 ? line.target() : "")
                      .addAllNames(line.operands().size() == 1 ? List.of() : line.operands())
                      .setStack(line.value("stack").orElse(""))
                      .setNode(line.value("node").map(client::nodeId).orElse(""))
                      .setFromNode(line.value("from").orElse(""))
                      .setNewName(line.value("as").orElse(""))
                      .build()));
      case "swarm restore" -> restoreSwarm();
      default -> throw client.unknownCommand();
    };
  }

  /** Restores the state, unless an earlier attempt has, and then the volumes. */
  private CompletionStage<Operation.Result> restoreSwarm() {
    Simulation simulation = client.simulation();
    if (!SwarmRecovery.isUnfinished(simulation.invariants().newest())) {
      Snapshot saved = simulation.repository().open();
      simulation.hosts().stream()
          .filter(host -> !saved.nodes().contains(host.nodeId()))
          .forEach(host -> simulation.repository().nextPast().applyTo(host.engine()));
      simulation.membership().restore(saved);
    }
    ContinueRestoreRequest request =
        ContinueRestoreRequest.newBuilder()
            .setNodes(client.line().value("nodes").map(Integer::parseInt).orElse(0))
            .build();
    return await(
        client
            .await(() ->
                CompletableFuture.completedStage(
                    SimClient.progress(simulation.leader().isPresent(), false)))
            .thenCompose(_ -> client.call(BackupsGrpc.getContinueRestoreMethod(), request)));
  }

  private CompletionStage<Operation.Result> await(CompletionStage<BackupOperation> started) {
    return started.thenCompose(operation ->
        client.await(
            BackupsGrpc.getGetBackupOperationMethod(),
            BackupOperationId.newBuilder().setId(operation.getId()).build(),
            BackupProgress::of));
  }
}
