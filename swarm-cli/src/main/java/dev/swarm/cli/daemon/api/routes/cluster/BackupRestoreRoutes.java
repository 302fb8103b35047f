package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.json.SwarmBodies.RestoreStatus;
import dev.swarm.node.Backup;
import dev.swarm.node.RestoreRequest;
import dev.swarm.v1.DescribeRestoreRequest;
import dev.swarm.v1.DescribeRestoreResponse;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.v1.RecoveryGrpc.RecoveryBlockingStub;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.lifecycle.address.AddressRules;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * Serves {@code /swarm/backup} and {@code /swarm/restore}. The HTTP body is the backup file. Its
 * key is in a header, so that it never appears in logged paths.
 */
public final class BackupRestoreRoutes {
  private static final String KEY = "Swarm-Backup-Key";

  /** The size limit of an uploaded backup. A daemon with a larger heap can write a larger one. */
  private static final long BACKUP_BYTES_MAX = Math.max(4L << 30, Runtime.getRuntime().maxMemory());

  private final LocalSwarmOperations node;
  private final LeaderGrpcClient swarm;

  public BackupRestoreRoutes(LocalSwarmOperations node, LeaderGrpcClient swarm) {
    this.node = node;
    this.swarm = swarm;
  }

  public void backup(ApiExchange apiExchange) throws IOException {
    String given =
        RecordJson.read(SwarmBodies.TakeBackup.class, apiExchange.body()).key().orElse("");
    Backup backup = node.backup(given);
    if (given.isEmpty()) {
      apiExchange.setHeader(KEY, backup.key());
    }
    try (OutputStream out = apiExchange.stream("application/octet-stream")) {
      backup.writeTo(out);
    }
  }

  public void restore(ApiExchange apiExchange) throws IOException {
    try (InputStream backup = apiExchange.bodyStream(BACKUP_BYTES_MAX)) {
      try {
        String id = node.restore(request(apiExchange, backup));
        apiExchange.reply(200, TextNode.valueOf(id));
      } catch (ApiErrorException | SwarmException e) {
        // Drain the upload: a client that is still sending would not read the error.
        backup.transferTo(OutputStream.nullOutputStream());
        throw e;
      }
    }
  }

  private static RestoreRequest request(ApiExchange apiExchange, InputStream backup) {
    String advertise = apiExchange.parameter("advertiseAddr").orElse("");
    String dataPath = apiExchange.parameter("dataPathAddr").orElse("");
    return new RestoreRequest(
        AddressRules.require("listenAddr", apiExchange.parameter("listenAddr").orElse("")),
        AddressRules.specific("advertiseAddr", "advertise address", advertise),
        AddressRules.specific("dataPathAddr", "data path address", dataPath),
        apiExchange.header(KEY).orElse(""),
        backup);
  }

  /**
   * Reports whether orchestration is still paused after a restore from backup, and which running
   * tasks are missing from the backup and will be stopped.
   */
  public void describe(ApiExchange apiExchange) throws IOException {
    DescribeRestoreResponse response =
        recovery().describeRestore(DescribeRestoreRequest.getDefaultInstance());
    List<RestoreStatus.UnknownTask> unknown =
        response.getUnknownList().stream()
            .map(task ->
                new RestoreStatus.UnknownTask(
                    task.getId(), task.getNodeId(), task.getServiceName(), task.getReason()))
            .toList();
    apiExchange.reply(
        200,
        RecordJson.write(
            new RestoreStatus(response.getHoldsStill(), unknown, response.getWarningsList())));
  }

  public void finish(ApiExchange apiExchange) throws IOException {
    var _ = recovery().finishRestore(FinishRestoreRequest.getDefaultInstance());
    apiExchange.reply(200);
  }

  private RecoveryBlockingStub recovery() {
    return swarm.stub(RecoveryGrpc::newBlockingStub);
  }
}
