package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.BackupsFrom;
import dev.swarm.cli.json.SwarmBodies.RestoreFrom;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperationId;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.BackupsGrpc.BackupsBlockingStub;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.DisableBackupsRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.GetBackupsRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.worker.lifecycle.address.AddressRules;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Serves {@code /swarm/backups}, and the restores from its repository. */
public final class RepositoryBackupRoutes extends LeaderRoutes<BackupsBlockingStub> {
  private final LocalSwarmOperations node;

  public RepositoryBackupRoutes(LocalSwarmOperations node, LeaderGrpcClient swarm) {
    super(swarm, BackupsGrpc::newBlockingStub);
    this.node = node;
  }

  public void status(ApiExchange exchange) throws IOException {
    GetBackupsRequest request =
        GetBackupsRequest.newBuilder()
            .setVolume(exchange.parameter("volume").orElse(""))
            .setNodeId(exchange.parameter("nodeId").orElse(""))
            .setStack(exchange.parameter("stack").orElse(""))
            .build();
    exchange.reply(200, BackupJsonMappings.STATUS.write(leader().getBackups(request)));
  }

  public void enable(ApiExchange exchange) throws IOException {
    EnableBackupsRequest request =
        exchange.body(BackupJsonMappings.ENABLE, EnableBackupsRequest.class);
    exchange.reply(200, BackupJsonMappings.ENABLED.write(leader().enableBackups(request)));
  }

  public void disable(ApiExchange exchange) throws IOException {
    var _ = leader().disableBackups(DisableBackupsRequest.getDefaultInstance());
    exchange.reply(204);
  }

  public void run(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader().runBackup(exchange.body(BackupJsonMappings.RUN, RunBackupRequest.class)));
  }

  public void previewRun(ApiExchange exchange) throws IOException {
    RunBackupRequest request = exchange.body(BackupJsonMappings.RUN, RunBackupRequest.class);
    PreviewReply.send(exchange, swarm, PreviewedOperation.newBuilder().setRunBackup(request));
  }

  public void operation(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader()
            .getBackupOperation(
                BackupOperationId.newBuilder().setId(exchange.variable("id")).build()));
  }

  public void restoreVolume(ApiExchange exchange) throws IOException {
    RestoreVolumeRequest request =
        exchange.body(BackupJsonMappings.RESTORE_VOLUME, RestoreVolumeRequest.class);
    reply(
        exchange,
        leader().restoreVolume(request.toBuilder().setName(exchange.variable("name")).build()));
  }

  public void restoreVolumes(ApiExchange exchange) throws IOException {
    RestoreVolumeRequest request =
        exchange.body(BackupJsonMappings.RESTORE_VOLUME, RestoreVolumeRequest.class);
    reply(exchange, leader().restoreVolume(request));
  }

  public void previewRestore(ApiExchange exchange) throws IOException {
    RestoreVolumeRequest request =
        exchange.body(BackupJsonMappings.RESTORE_VOLUME, RestoreVolumeRequest.class);
    PreviewReply.send(exchange, swarm, PreviewedOperation.newBuilder().setRestoreVolume(request));
  }

  public void listFrom(ApiExchange exchange) throws IOException {
    BackupsFrom request = RecordJson.read(BackupsFrom.class, exchange.body());
    exchange.reply(
        200,
        BackupJsonMappings.STATUS.write(
            node.listBackups(request.recoveryFile(), limit(request.at()), request.volume())));
  }

  private static Instant limit(Optional<String> at) {
    return at.map(text -> UnixTimestampCodec.parse("At", text)).orElse(Instant.MAX);
  }

  public void restoreFrom(ApiExchange exchange) throws IOException {
    restoreState(exchange, false);
  }

  /** Has its own route, because an older daemon would ignore a field and do a real restore. */
  public void restoreDrill(ApiExchange exchange) throws IOException {
    restoreState(exchange, true);
  }

  private void restoreState(ApiExchange exchange, boolean drill) throws IOException {
    RestoreFrom request = RecordJson.read(RestoreFrom.class, exchange.body());
    String id =
        node.restoreFrom(
            request.recoveryFile(),
            limit(request.at()),
            AddressRules.require("ListenAddr", request.listenAddr()),
            AddressRules.specific("AdvertiseAddr", "advertise address", request.advertiseAddr()),
            AddressRules.specific("DataPathAddr", "data path address", request.dataPathAddr()),
            drill);
    exchange.reply(200, TextNode.valueOf(id));
  }

  public void continueRestore(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader()
            .continueRestore(
                exchange.body(BackupJsonMappings.CONTINUE_RESTORE, ContinueRestoreRequest.class)));
  }

  private static void reply(ApiExchange exchange, BackupOperation operation) throws IOException {
    exchange.reply(200, BackupJsonMappings.OPERATION.write(operation));
  }
}
