package dev.swarm.cli.daemon.api.routes.monitoring;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.AlertJsonMappings;
import dev.swarm.v1.AlertsGrpc;
import dev.swarm.v1.AlertsGrpc.AlertsBlockingStub;
import dev.swarm.v1.ListReceiversRequest;
import dev.swarm.v1.ReceiverList;
import dev.swarm.v1.ReceiverName;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import java.io.IOException;

/** Routes under {@code /swarm/alerts}, for alert receivers. */
public final class AlertRoutes extends LeaderRoutes<AlertsBlockingStub> {
  public AlertRoutes(LeaderGrpcClient swarm) {
    super(swarm, AlertsGrpc::newBlockingStub);
  }

  public void list(ApiExchange exchange) throws IOException {
    reply(exchange, leader().listReceivers(ListReceiversRequest.getDefaultInstance()));
  }

  public void add(ApiExchange exchange) throws IOException {
    ReceiverSpec spec = exchange.body(AlertJsonMappings.SPEC, ReceiverSpec.class);
    exchange.reply(201, AlertJsonMappings.RECEIVER.write(leader().addReceiver(spec)));
  }

  public void remove(ApiExchange exchange) throws IOException {
    var _ = leader().removeReceiver(name(exchange));
    exchange.reply(204);
  }

  public void test(ApiExchange exchange) throws IOException {
    exchange.reply(200, AlertJsonMappings.RECEIVER.write(leader().testReceiver(name(exchange))));
  }

  public void silence(ApiExchange exchange) throws IOException {
    SilenceRequest request = exchange.body(AlertJsonMappings.SILENCE, SilenceRequest.class);
    reply(exchange, leader().silenceReceivers(request));
  }

  private static void reply(ApiExchange exchange, ReceiverList list) throws IOException {
    exchange.replyList(list.getReceiversList(), AlertJsonMappings.RECEIVER::write);
  }

  private static ReceiverName name(ApiExchange exchange) {
    return ReceiverName.newBuilder().setName(exchange.variable("name")).build();
  }
}
