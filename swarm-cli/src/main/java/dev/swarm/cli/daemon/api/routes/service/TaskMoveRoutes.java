package dev.swarm.cli.daemon.api.routes.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.TaskMovesGrpc.TaskMovesBlockingStub;
import java.io.IOException;

/** The routes that rebalance and restart services, and report the progress. */
public final class TaskMoveRoutes extends LeaderRoutes<TaskMovesBlockingStub> {
  public TaskMoveRoutes(LeaderGrpcClient swarm) {
    super(swarm, TaskMovesGrpc::newBlockingStub);
  }

  public void rebalance(ApiExchange apiExchange) throws IOException {
    RebalanceRequest.Builder request =
        apiExchange.body(TaskMoveJsonMappings.REBALANCE, RebalanceRequest.class).toBuilder();
    for (int i = 0; i < request.getServiceIdsCount(); i++) {
      request.setServiceIds(i, swarm.service(request.getServiceIds(i), false).getId());
    }
    apiExchange.reply(200, TaskMoveJsonMappings.PLAN.write(leader().rebalance(request.build())));
  }

  public void restart(ApiExchange apiExchange) throws IOException {
    RestartServiceRequest request = restartRequest(apiExchange);
    apiExchange.reply(200, TaskMoveJsonMappings.PLAN.write(leader().restartService(request)));
  }

  public void previewRestart(ApiExchange apiExchange) throws IOException {
    PreviewReply.send(
        apiExchange,
        swarm,
        PreviewedOperation.newBuilder().setRestartService(restartRequest(apiExchange)));
  }

  private RestartServiceRequest restartRequest(ApiExchange apiExchange) {
    RestartServiceRequest.Builder request =
        RestartServiceRequest.newBuilder()
            .setServiceId(serviceId(apiExchange))
            .setExited(apiExchange.strictFlag("exited"));
    apiExchange.parameter("node").ifPresent(node -> request.setNodeId(swarm.node(node).getId()));
    return request.build();
  }

  public void setStopTimeout(ApiExchange apiExchange) throws IOException {
    String seconds = apiExchange.parameter("t").orElse("");
    if (!seconds.matches("\\d{1,9}")) {
      throw ApiErrorException.badRequest("t must be a number of seconds");
    }
    StopTimeout request =
        StopTimeout.newBuilder()
            .setServiceId(serviceId(apiExchange))
            .setSeconds(Integer.parseInt(seconds))
            .build();
    ObjectNode reply = Json.object();
    ExecGrpc.newBlockingStub(leader().getChannel())
        .withDeadline(leader().getCallOptions().getDeadline())
        .setStopTimeout(request)
        .getWarningsList()
        .forEach(reply.putArray("Warnings")::add);
    apiExchange.reply(200, reply);
  }

  public void progress(ApiExchange apiExchange) throws IOException {
    ListMovesRequest.Builder request =
        ListMovesRequest.newBuilder().setSinceMillis(since(apiExchange));
    String service = serviceId(apiExchange);
    ListMovesResponse progress = leader().listMoves(request.setServiceId(service).build());
    apiExchange.reply(200, TaskMoveJsonMappings.PROGRESS.write(progress));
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
}
