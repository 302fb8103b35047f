package dev.swarm.cli.daemon.api.routes.node;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.DrainsGrpc.DrainsBlockingStub;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.v1.PreviewedOperation;
import java.io.IOException;

/** Serves {@code /nodes/{id}/drain}, which starts a graceful drain and reports its progress. */
public final class DrainRoutes extends LeaderRoutes<DrainsBlockingStub> {
  public DrainRoutes(LeaderGrpcClient swarm) {
    super(swarm, DrainsGrpc::newBlockingStub);
  }

  public void start(ApiExchange apiExchange) throws IOException {
    DrainNodeRequest request = request(apiExchange);
    apiExchange.reply(200, DrainJsonMappings.STATUS.write(leader().drainNode(request)));
  }

  public void preview(ApiExchange apiExchange) throws IOException {
    PreviewReply.send(
        apiExchange, swarm, PreviewedOperation.newBuilder().setDrainNode(request(apiExchange)));
  }

  private DrainNodeRequest request(ApiExchange apiExchange) throws IOException {
    DrainNodeRequest options = apiExchange.body(DrainJsonMappings.REQUEST, DrainNodeRequest.class);
    return options.toBuilder().setNodeId(nodeId(apiExchange)).build();
  }

  public void status(ApiExchange apiExchange) throws IOException {
    GetDrainStatusRequest request =
        GetDrainStatusRequest.newBuilder().setNodeId(nodeId(apiExchange)).build();
    apiExchange.reply(200, DrainJsonMappings.STATUS.write(leader().getDrainStatus(request)));
  }

  private String nodeId(ApiExchange apiExchange) {
    return swarm.node(apiExchange.variable("id")).getId();
  }
}
