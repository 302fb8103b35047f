package dev.swarm.cli.daemon.api.routes.stack;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.core.model.VersionNames;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RevisionsGrpc.RevisionsBlockingStub;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RotateDataRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;

/** Routes under {@code /stacks}, and the routes that create versions of secrets and configs. */
public final class RevisionRoutes extends LeaderRoutes<RevisionsBlockingStub> {
  public RevisionRoutes(LeaderGrpcClient swarm) {
    super(swarm, RevisionsGrpc::newBlockingStub);
  }

  public void applySecret(ApiExchange exchange) throws IOException {
    SecretSpec spec = exchange.body(SecretAndConfigJsonMappings.SECRET_SPEC, SecretSpec.class);
    apply(exchange, ApplyDataRequest.newBuilder().setSecret(spec));
  }

  public void applyConfig(ApiExchange exchange) throws IOException {
    ConfigSpec spec = exchange.body(SecretAndConfigJsonMappings.CONFIG_SPEC, ConfigSpec.class);
    apply(exchange, ApplyDataRequest.newBuilder().setConfig(spec));
  }

  private void apply(ApiExchange exchange, ApplyDataRequest.Builder request) throws IOException {
    request.setDryRun(exchange.strictFlag("dryRun"));
    exchange.reply(200, RevisionJsonMappings.APPLIED.write(leader().applyData(request.build())));
  }

  public void rotateSecret(ApiExchange exchange) throws IOException {
    SecretSpec found = new SecretOperations(swarm).find(exchange.variable("id")).getSpec();
    rotate(exchange, DataKind.DATA_KIND_SECRET, found.getAnnotations());
  }

  public void rotateConfig(ApiExchange exchange) throws IOException {
    ConfigSpec found = new ConfigOperations(swarm).find(exchange.variable("id")).getSpec();
    rotate(exchange, DataKind.DATA_KIND_CONFIG, found.getAnnotations());
  }

  private void rotate(ApiExchange exchange, DataKind kind, Annotations found) throws IOException {
    RotateDataRequest request =
        exchange.body(RevisionJsonMappings.ROTATE, RotateDataRequest.class).toBuilder()
            .setKind(kind)
            .setName(VersionNames.original(found.getName()))
            .build();
    exchange.reply(200, RevisionJsonMappings.ROTATED.write(leader().rotateData(request)));
  }

  public void list(ApiExchange exchange) throws IOException {
    var request = ListRevisionsRequest.newBuilder().setStack(stackName(exchange)).build();
    exchange.replyList(
        leader().listRevisions(request).getRevisionsList(), RevisionJsonMappings.SUMMARY::write);
  }

  public void record(ApiExchange exchange) throws IOException {
    String stack = stackName(exchange);
    RecordRevisionRequest request =
        exchange.body(RevisionJsonMappings.RECORD, RecordRevisionRequest.class).toBuilder()
            .setStack(stack)
            .build();
    exchange.reply(200, RevisionJsonMappings.RECORDED.write(leader().recordRevision(request)));
  }

  public void finish(ApiExchange exchange) throws IOException {
    String stack = stackName(exchange);
    FinishRevisionRequest request =
        exchange.body(RevisionJsonMappings.FINISH, FinishRevisionRequest.class).toBuilder()
            .setStack(stack)
            .build();
    exchange.reply(200, RevisionJsonMappings.RECORDED.write(leader().finishRevision(request)));
  }

  public void remove(ApiExchange exchange) throws IOException {
    var request = RemoveRevisionsRequest.newBuilder().setStack(stackName(exchange)).build();
    var _ = leader().removeRevisions(request);
    exchange.reply(204);
  }

  public void rollBack(ApiExchange exchange) throws IOException {
    RollBackStackRequest request = rollbackRequest(exchange);
    exchange.reply(200, RevisionJsonMappings.ROLLED_BACK.write(leader().rollBackStack(request)));
  }

  public void previewRollback(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange,
        swarm,
        PreviewedOperation.newBuilder().setRollBackStack(rollbackRequest(exchange)));
  }

  private static RollBackStackRequest rollbackRequest(ApiExchange exchange) throws IOException {
    String stack = stackName(exchange);
    return exchange.body(RevisionJsonMappings.ROLLBACK, RollBackStackRequest.class).toBuilder()
        .setKeepData(exchange.keepData())
        .setAccess(exchange.rollbackAccess())
        .setStack(stack)
        .build();
  }
}
