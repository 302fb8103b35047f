package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.AlertJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.AlertsGrpc;
import dev.swarm.v1.ListReceiversRequest;
import dev.swarm.v1.ReceiverList;
import dev.swarm.v1.ReceiverName;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import java.io.IOException;

/** Routes under {@code /swarm/alerts}, for alert receivers. */
record AlertRoutes(LeaderGrpcClient swarm) {
  void list(ApiExchange exchange) throws IOException {
    reply(exchange, alerts().listReceivers(ListReceiversRequest.getDefaultInstance()));
  }

  void add(ApiExchange exchange) throws IOException {
    ReceiverSpec spec = exchange.body(AlertJsonMappings.SPEC, ReceiverSpec.class);
    exchange.reply(201, AlertJsonMappings.RECEIVER.write(alerts().addReceiver(spec)));
  }

  void remove(ApiExchange exchange) throws IOException {
    var _ = alerts().removeReceiver(name(exchange));
    exchange.reply(204);
  }

  void test(ApiExchange exchange) throws IOException {
    exchange.reply(200, AlertJsonMappings.RECEIVER.write(alerts().testReceiver(name(exchange))));
  }

  void silence(ApiExchange exchange) throws IOException {
    SilenceRequest request = exchange.body(AlertJsonMappings.SILENCE, SilenceRequest.class);
    reply(exchange, alerts().silenceReceivers(request));
  }

  private static void reply(ApiExchange exchange, ReceiverList list) throws IOException {
    exchange.replyList(list.getReceiversList(), AlertJsonMappings.RECEIVER::write);
  }

  private static ReceiverName name(ApiExchange exchange) {
    return ReceiverName.newBuilder().setName(exchange.variable("name")).build();
  }

  private AlertsGrpc.AlertsBlockingStub alerts() {
    return swarm.stub(AlertsGrpc::newBlockingStub);
  }
}
