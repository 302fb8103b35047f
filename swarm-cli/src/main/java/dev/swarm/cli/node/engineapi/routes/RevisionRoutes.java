package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.core.model.VersionNames;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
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
final class RevisionRoutes {
  private final LeaderGrpcClient swarm;

  RevisionRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void applySecret(ApiExchange exchange) throws IOException {
    SecretSpec spec = exchange.body(SecretAndConfigJsonMappings.SECRET_SPEC, SecretSpec.class);
    apply(exchange, ApplyDataRequest.newBuilder().setSecret(spec));
  }

  void applyConfig(ApiExchange exchange) throws IOException {
    ConfigSpec spec = exchange.body(SecretAndConfigJsonMappings.CONFIG_SPEC, ConfigSpec.class);
    apply(exchange, ApplyDataRequest.newBuilder().setConfig(spec));
  }

  private void apply(ApiExchange exchange, ApplyDataRequest.Builder request) throws IOException {
    request.setDryRun(exchange.strictFlag("dryRun"));
    exchange.reply(200, RevisionJsonMappings.APPLIED.write(revisions().applyData(request.build())));
  }

  void rotateSecret(ApiExchange exchange) throws IOException {
    SecretSpec found = new SecretOperations(swarm).find(exchange.variable("id")).getSpec();
    rotate(exchange, DataKind.DATA_KIND_SECRET, found.getAnnotations());
  }

  void rotateConfig(ApiExchange exchange) throws IOException {
    ConfigSpec found = new ConfigOperations(swarm).find(exchange.variable("id")).getSpec();
    rotate(exchange, DataKind.DATA_KIND_CONFIG, found.getAnnotations());
  }

  private void rotate(ApiExchange exchange, DataKind kind, Annotations found) throws IOException {
    RotateDataRequest request =
        exchange.body(RevisionJsonMappings.ROTATE, RotateDataRequest.class).toBuilder()
            .setKind(kind)
            .setName(VersionNames.original(found.getName()))
            .build();
    exchange.reply(200, RevisionJsonMappings.ROTATED.write(revisions().rotateData(request)));
  }

  void list(ApiExchange exchange) throws IOException {
    var request = ListRevisionsRequest.newBuilder().setStack(stack(exchange)).build();
    exchange.replyList(
        revisions().listRevisions(request).getRevisionsList(), RevisionJsonMappings.SUMMARY::write);
  }

  void record(ApiExchange exchange) throws IOException {
    String stack = stack(exchange);
    RecordRevisionRequest request =
        exchange.body(RevisionJsonMappings.RECORD, RecordRevisionRequest.class).toBuilder()
            .setStack(stack)
            .build();
    exchange.reply(200, RevisionJsonMappings.RECORDED.write(revisions().recordRevision(request)));
  }

  void finish(ApiExchange exchange) throws IOException {
    String stack = stack(exchange);
    FinishRevisionRequest request =
        exchange.body(RevisionJsonMappings.FINISH, FinishRevisionRequest.class).toBuilder()
            .setStack(stack)
            .build();
    exchange.reply(200, RevisionJsonMappings.RECORDED.write(revisions().finishRevision(request)));
  }

  void remove(ApiExchange exchange) throws IOException {
    var request = RemoveRevisionsRequest.newBuilder().setStack(stack(exchange)).build();
    var _ = revisions().removeRevisions(request);
    exchange.reply(204);
  }

  void rollBack(ApiExchange exchange) throws IOException {
    String stack = stack(exchange);
    RollBackStackRequest request =
        exchange.body(RevisionJsonMappings.ROLLBACK, RollBackStackRequest.class).toBuilder()
            .setStack(stack)
            .build();
    exchange.reply(200, RevisionJsonMappings.ROLLED_BACK.write(revisions().rollBackStack(request)));
  }

  static String stack(ApiExchange exchange) {
    String name = exchange.variable("id");
    if (name.isBlank()) {
      throw ApiErrorException.missingName("stack");
    }
    return name;
  }

  private RevisionsBlockingStub revisions() {
    return swarm.stub(RevisionsGrpc::newBlockingStub);
  }
}
