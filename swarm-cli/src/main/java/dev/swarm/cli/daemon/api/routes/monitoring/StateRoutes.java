package dev.swarm.cli.daemon.api.routes.monitoring;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.StateJsonMappings;
import dev.swarm.v1.GetStatesRequest;
import dev.swarm.v1.GetStatesRequest.Kind;
import dev.swarm.v1.StatesGrpc;
import dev.swarm.v1.StatesGrpc.StatesBlockingStub;
import java.io.IOException;

/** Serves the states of services, stacks and nodes at {@code /swarm/states}. */
public final class StateRoutes extends LeaderRoutes<StatesBlockingStub> {
  public StateRoutes(LeaderGrpcClient swarm) {
    super(swarm, StatesGrpc::newBlockingStub);
  }

  public void report(ApiExchange exchange) throws IOException {
    GetStatesRequest request =
        GetStatesRequest.newBuilder()
            .setPolling(exchange.flag("polling"))
            .setKind(kind(exchange))
            .build();
    exchange.reply(200, StateJsonMappings.REPORT.write(leader().getStates(request)));
  }

  private static Kind kind(ApiExchange exchange) {
    String kind = exchange.parameter("kind").orElse("");
    return switch (kind) {
      case "" -> Kind.ALL;
      case "services" -> Kind.SERVICES;
      case "stacks" -> Kind.STACKS;
      case "nodes" -> Kind.NODES;
      default ->
          throw ApiErrorException.badRequest(
              "invalid value for kind: must be services, stacks or nodes");
    };
  }
}
