package dev.swarm.cli.node.engineapi.routes.service;

import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.cli.node.engineapi.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.node.engineapi.routes.backend.LeaderRoutes;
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
    var request = PromoteStackRequest.newBuilder().setStack(stackName(exchange)).build();
    exchange.reply(200, RESPONSE.write(leader().promoteStack(request)));
  }

  private UpdateActionRequest request(ApiExchange exchange) {
    return UpdateActionRequest.newBuilder().setServiceId(serviceId(exchange)).build();
  }
}
