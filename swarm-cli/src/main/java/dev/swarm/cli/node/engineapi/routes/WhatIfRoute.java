package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.WhatIfJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfRequest;
import java.io.IOException;

/** Serves {@code POST /swarm/whatif}, which predicts the effect of a failure or a change. */
final class WhatIfRoute {
  private final LeaderGrpcClient swarm;

  WhatIfRoute(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void predict(ApiExchange apiExchange) throws IOException {
    WhatIfRequest request = apiExchange.body(WhatIfJsonMappings.REQUEST, WhatIfRequest.class);
    Prediction prediction = swarm.stub(WhatIfGrpc::newBlockingStub).predict(request);
    apiExchange.reply(200, WhatIfJsonMappings.PREDICTION.write(prediction));
  }
}
