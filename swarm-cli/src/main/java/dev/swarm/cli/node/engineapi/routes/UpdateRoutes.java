package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateActionResponse;
import dev.swarm.v1.UpdatesGrpc;
import dev.swarm.v1.UpdatesGrpc.UpdatesBlockingStub;
import java.io.IOException;

/** The routes that promote, pause and resume updates. */
final class UpdateRoutes {
  private static final ProtobufJsonMapping RESPONSE =
      ProtobufJsonMapping.conventional(UpdateActionResponse.getDefaultInstance());

  private final LeaderGrpcClient swarm;

  UpdateRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void promote(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(stub().promoteService(request(exchange))));
  }

  void pause(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(stub().pauseUpdate(request(exchange))));
  }

  void resume(ApiExchange exchange) throws IOException {
    exchange.reply(200, RESPONSE.write(stub().resumeUpdate(request(exchange))));
  }

  void promoteStack(ApiExchange exchange) throws IOException {
    var request = PromoteStackRequest.newBuilder().setStack(RevisionRoutes.stack(exchange)).build();
    exchange.reply(200, RESPONSE.write(stub().promoteStack(request)));
  }

  private UpdateActionRequest request(ApiExchange exchange) {
    return UpdateActionRequest.newBuilder()
        .setServiceId(swarm.service(exchange.variable("id"), false).getId())
        .build();
  }

  private UpdatesBlockingStub stub() {
    return swarm.stub(UpdatesGrpc::newBlockingStub);
  }
}
