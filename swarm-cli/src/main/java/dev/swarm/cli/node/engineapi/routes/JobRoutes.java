package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.JobJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.ListRunsRequest;
import dev.swarm.v1.RunJobRequest;
import java.io.IOException;

/** The routes that start and list the runs of a scheduled job. */
record JobRoutes(LeaderGrpcClient swarm) {
  void run(ApiExchange exchange) throws IOException {
    RunJobRequest request =
        RunJobRequest.newBuilder()
            .setServiceId(serviceId(exchange))
            .setRequestId(exchange.parameter("request").orElse(""))
            .build();
    exchange.reply(
        201, JobJsonMappings.RUN.write(swarm.stub(JobsGrpc::newBlockingStub).runJob(request)));
  }

  void list(ApiExchange exchange) throws IOException {
    ListRunsRequest request =
        ListRunsRequest.newBuilder().setServiceId(serviceId(exchange)).build();
    exchange.reply(
        200, JobJsonMappings.RUNS.write(swarm.stub(JobsGrpc::newBlockingStub).listRuns(request)));
  }

  private String serviceId(ApiExchange exchange) {
    return swarm.service(exchange.variable("id"), false).getId();
  }
}
