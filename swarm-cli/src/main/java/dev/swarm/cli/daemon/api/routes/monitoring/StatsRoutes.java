package dev.swarm.cli.daemon.api.routes.monitoring;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.StatsJsonMappings;
import dev.swarm.v1.GetStatsRequest;
import dev.swarm.v1.StatsGrpc;
import dev.swarm.v1.StatsGrpc.StatsBlockingStub;
import dev.swarm.v1.StatsReport;
import java.io.IOException;
import java.util.List;
import org.eclipse.jetty.server.Request;

/** Serves the CPU and memory usage of services, nodes and tasks at {@code /swarm/stats}. */
public final class StatsRoutes extends LeaderRoutes<StatsBlockingStub> {
  public StatsRoutes(LeaderGrpcClient swarm) {
    super(swarm, StatsGrpc::newBlockingStub);
  }

  public void report(ApiExchange apiExchange) throws IOException {
    var request =
        GetStatsRequest.newBuilder()
            .setTasks(apiExchange.strictFlag("tasks"))
            .setHealth(apiExchange.strictFlag("health"));
    for (String service : parameters(apiExchange, "service")) {
      request.addServiceIds(swarm.service(service, false).getId());
    }
    for (String node : parameters(apiExchange, "node")) {
      request.addNodeIds(swarm.node(node).getId());
    }
    StatsReport report = leader().getStats(request.build());
    apiExchange.reply(200, StatsJsonMappings.REPORT.write(report));
  }

  private static List<String> parameters(ApiExchange apiExchange, String name) {
    return Request.extractQueryParameters(apiExchange.request()).getValuesOrEmpty(name);
  }
}
