package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.TaskMovesGrpc.TaskMovesBlockingStub;
import java.io.IOException;

/** The routes that rebalance and restart services, and report the progress. */
final class TaskMoveRoutes {
  private final LeaderGrpcClient swarm;

  TaskMoveRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void rebalance(ApiExchange apiExchange) throws IOException {
    RebalanceRequest.Builder request =
        apiExchange.body(TaskMoveJsonMappings.REBALANCE, RebalanceRequest.class).toBuilder();
    for (int i = 0; i < request.getServiceIdsCount(); i++) {
      request.setServiceIds(i, swarm.service(request.getServiceIds(i), false).getId());
    }
    apiExchange.reply(200, TaskMoveJsonMappings.PLAN.write(stub().rebalance(request.build())));
  }

  void restart(ApiExchange apiExchange) throws IOException {
    RestartServiceRequest.Builder request =
        RestartServiceRequest.newBuilder().setServiceId(serviceId(apiExchange));
    apiExchange.parameter("node").ifPresent(node -> request.setNodeId(swarm.node(node).getId()));
    apiExchange.reply(200, TaskMoveJsonMappings.PLAN.write(stub().restartService(request.build())));
  }

  void progress(ApiExchange apiExchange) throws IOException {
    ListMovesRequest.Builder request =
        ListMovesRequest.newBuilder().setSinceMillis(since(apiExchange));
    String service = serviceId(apiExchange);
    ListMovesResponse progress = stub().listMoves(request.setServiceId(service).build());
    apiExchange.reply(200, TaskMoveJsonMappings.PROGRESS.write(progress));
  }

  private String serviceId(ApiExchange apiExchange) {
    return swarm.service(apiExchange.variable("id"), false).getId();
  }

  private static long since(ApiExchange apiExchange) {
    String text = apiExchange.parameter("since").orElse("0");
    if (!text.matches("\\d{1,18}")) {
      throw ApiErrorException.badRequest(
          "invalid value for since: it must be the StartedAtMillis of a rebalance or restart"
              + " response");
    }
    return Long.parseLong(text);
  }

  private TaskMovesBlockingStub stub() {
    return swarm.stub(TaskMovesGrpc::newBlockingStub);
  }
}
