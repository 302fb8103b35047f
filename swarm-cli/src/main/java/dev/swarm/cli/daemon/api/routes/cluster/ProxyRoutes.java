package dev.swarm.cli.daemon.api.routes.cluster;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.v1.DisableProxyRequest;
import dev.swarm.v1.GetProxyRequest;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import java.io.IOException;

/** Serves {@code /swarm/proxy}. */
public final class ProxyRoutes extends LeaderRoutes<ProxyGrpc.ProxyBlockingStub> {
  public ProxyRoutes(LeaderGrpcClient swarm) {
    super(swarm, ProxyGrpc::newBlockingStub);
  }

  public void status(ApiExchange exchange) throws IOException {
    reply(exchange, leader().getProxy(GetProxyRequest.getDefaultInstance()));
  }

  public void enable(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader().enableProxy(exchange.body(ProxyJsonMappings.SETTINGS, ProxySettings.class)));
  }

  public void update(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader().updateProxy(exchange.body(ProxyJsonMappings.CHANGES, UpdateProxyRequest.class)));
  }

  public void disable(ApiExchange exchange) throws IOException {
    reply(exchange, leader().disableProxy(DisableProxyRequest.getDefaultInstance()));
  }

  public void updateDomain(ApiExchange exchange) throws IOException {
    reply(
        exchange,
        leader().updateDomain(exchange.body(ProxyJsonMappings.UPDATE, UpdateDomainRequest.class)));
  }

  public void previewDomain(ApiExchange exchange) throws IOException {
    UpdateDomainRequest request =
        exchange.body(ProxyJsonMappings.UPDATE, UpdateDomainRequest.class);
    PreviewReply.send(exchange, swarm, PreviewedOperation.newBuilder().setUpdateDomain(request));
  }

  public void updateMaintenance(ApiExchange exchange) throws IOException {
    reply(exchange, leader().updateMaintenancePage(maintenance(exchange)));
  }

  public void previewMaintenance(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange,
        swarm,
        PreviewedOperation.newBuilder().setUpdateMaintenancePage(maintenance(exchange)));
  }

  private static MaintenancePageRequest maintenance(ApiExchange exchange) throws IOException {
    return exchange.body(ProxyJsonMappings.MAINTENANCE, MaintenancePageRequest.class);
  }

  private static void reply(ApiExchange exchange, ProxyStatus status) throws IOException {
    exchange.reply(200, ProxyJsonMappings.STATUS.write(status));
  }
}
