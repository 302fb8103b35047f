package dev.swarm.cli.daemon.api.routes.monitoring;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.WhatIfJsonMappings;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfGrpc.WhatIfBlockingStub;
import dev.swarm.v1.WhatIfRequest;
import java.io.IOException;

/** Serves {@code POST /swarm/whatif}, which predicts the effect of a failure or a change. */
public final class WhatIfRoute extends LeaderRoutes<WhatIfBlockingStub> {
  public WhatIfRoute(LeaderGrpcClient swarm) {
    super(swarm, WhatIfGrpc::newBlockingStub);
  }

  public void predict(ApiExchange apiExchange) throws IOException {
    WhatIfRequest request = apiExchange.body(WhatIfJsonMappings.REQUEST, WhatIfRequest.class);
    Prediction prediction = leader().predict(request);
    apiExchange.reply(200, WhatIfJsonMappings.PREDICTION.write(prediction));
  }
}
