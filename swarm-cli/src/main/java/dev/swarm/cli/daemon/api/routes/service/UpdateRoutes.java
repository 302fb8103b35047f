package dev.swarm.cli.daemon.api.routes.service;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateActionResponse;
import dev.swarm.v1.UpdatesGrpc;
import dev.swarm.v1.UpdatesGrpc.UpdatesBlockingStub;
import java.io.IOException;

/** The routes that promote, pause and resume updates. */
public final class UpdateRoutes extends LeaderRoutes<UpdatesBlockingStub> {
  private static final ProtobufJsonMapping RESPONSE =
      ProtobufJsonMapping.conventional(UpdateActionResponse.getDefaultInstance());

  public UpdateRoutes(LeaderGrpcClient swarm) {
    super(swarm, UpdatesGrpc::newBlockingStub);
  }

  public void promote(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(leader().promoteService(request(exchange))));
  }

  public void pause(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(leader().pauseUpdate(request(exchange))));
  }

  public void resume(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(leader().resumeUpdate(request(exchange))));
  }

  public void promoteStack(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(leader().promoteStack(stackRequest(exchange))));
  }

  public void previewPromote(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setPromoteService(request(exchange)));
  }

  public void previewPause(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setPauseUpdate(request(exchange)));
  }

  public void previewResume(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setResumeUpdate(request(exchange)));
  }

  public void previewPromoteStack(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setPromoteStack(stackRequest(exchange)));
  }

  private static PromoteStackRequest stackRequest(ApiExchange exchange) {
    return PromoteStackRequest.newBuilder().setStack(stackName(exchange)).build();
  }

  private UpdateActionRequest request(ApiExchange exchange) {
    return UpdateActionRequest.newBuilder().setServiceId(serviceId(exchange)).build();
  }
}
