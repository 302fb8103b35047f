package dev.swarm.cli.daemon.api.routes.node;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.MaintenanceJsonMappings;
import dev.swarm.v1.AbortMaintenanceRequest;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.GetMaintenanceRequest;
import dev.swarm.v1.MaintenanceGrpc;
import dev.swarm.v1.MaintenanceGrpc.MaintenanceBlockingStub;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import java.io.IOException;

/** Routes under {@code /swarm/maintenance}, which track a rolling host maintenance run. */
public final class MaintenanceRoutes extends LeaderRoutes<MaintenanceBlockingStub> {
  public MaintenanceRoutes(LeaderGrpcClient swarm) {
    super(swarm, MaintenanceGrpc::newBlockingStub);
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    reply(apiExchange, leader().getMaintenance(GetMaintenanceRequest.getDefaultInstance()));
  }

  public void start(ApiExchange apiExchange) throws IOException {
    var named = apiExchange.body(MaintenanceJsonMappings.START, StartMaintenanceRequest.class);
    StartMaintenanceRequest.Builder request = named.toBuilder().clearNodeIds();
    named.getNodeIdsList().stream()
        .distinct()
        .forEach(name -> request.addNodeIds(swarm.node(name).getId()));
    reply(apiExchange, leader().startMaintenance(request.build()));
  }

  public void advance(ApiExchange apiExchange) throws IOException {
    var request =
        apiExchange.body(MaintenanceJsonMappings.ADVANCE, AdvanceMaintenanceRequest.class);
    reply(apiExchange, leader().advanceMaintenance(request));
  }

  public void resume(ApiExchange apiExchange) throws IOException {
    var request = apiExchange.body(MaintenanceJsonMappings.RESUME, ResumeMaintenanceRequest.class);
    reply(apiExchange, leader().resumeMaintenance(request));
  }

  public void abort(ApiExchange apiExchange) throws IOException {
    reply(apiExchange, leader().abortMaintenance(AbortMaintenanceRequest.getDefaultInstance()));
  }

  private static void reply(ApiExchange apiExchange, MaintenanceStatus status) throws IOException {
    apiExchange.reply(200, MaintenanceJsonMappings.STATUS.write(status));
  }
}
