package dev.swarm.cli.daemon.api.routes.monitoring;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.StateJsonMappings;
import dev.swarm.v1.GetStatesRequest;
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
        GetStatesRequest.newBuilder().setPolling(exchange.flag("polling")).build();
    exchange.reply(200, StateJsonMappings.REPORT.write(leader().getStates(request)));
  }
}
