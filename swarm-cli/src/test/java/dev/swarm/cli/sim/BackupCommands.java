package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.progress.BackupProgress;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperationId;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.DisableBackupsRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.util.concurrent.CompletionStage;

/** Runs the commands for backups in a repository. */
record BackupCommands(SimClient client) {
  static boolean handles(ScriptLine line) {
    return line.name().startsWith("swarm backup ") || line.name().equals("swarm volume restore");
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
                      .setName(line.target())
                      .setNode(line.value("node").map(client::nodeId).orElse(""))
                      .setFromNode(line.value("from").orElse(""))
                      .setNewName(line.value("as").orElse(""))
                      .build()));
      default -> throw client.unknownCommand();
    };
  }

  private CompletionStage<Operation.Result> await(CompletionStage<BackupOperation> started) {
    return started.thenCompose(
        operation ->
            client.await(
                BackupsGrpc.getGetBackupOperationMethod(),
                BackupOperationId.newBuilder().setId(operation.getId()).build(),
                BackupProgress::of));
  }
}
