package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.DrainsGrpc.DrainsBlockingStub;
import dev.swarm.v1.GetDrainStatusRequest;
import java.io.IOException;

/** Serves {@code /nodes/{id}/drain}, which starts a graceful drain and reports its progress. */
final class DrainRoutes {
  private final LeaderGrpcClient swarm;

  DrainRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void start(ApiExchange apiExchange) throws IOException {
    DrainNodeRequest options = apiExchange.body(DrainJsonMappings.REQUEST, DrainNodeRequest.class);
    DrainNodeRequest request = options.toBuilder().setNodeId(nodeId(apiExchange)).build();
    apiExchange.reply(200, DrainJsonMappings.STATUS.write(drains().drainNode(request)));
  }

  void status(ApiExchange apiExchange) throws IOException {
    GetDrainStatusRequest request =
        GetDrainStatusRequest.newBuilder().setNodeId(nodeId(apiExchange)).build();
    apiExchange.reply(200, DrainJsonMappings.STATUS.write(drains().getDrainStatus(request)));
  }

  private String nodeId(ApiExchange apiExchange) {
    return swarm.node(apiExchange.variable("id")).getId();
  }

  private DrainsBlockingStub drains() {
    return swarm.stub(DrainsGrpc::newBlockingStub);
  }
}
