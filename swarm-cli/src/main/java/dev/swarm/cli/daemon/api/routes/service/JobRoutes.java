package dev.swarm.cli.daemon.api.routes.service;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.JobJsonMappings;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.JobsGrpc.JobsBlockingStub;
import dev.swarm.v1.ListRunsRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RunJobRequest;
import java.io.IOException;

/** The routes that start and list the runs of a scheduled job. */
public final class JobRoutes extends LeaderRoutes<JobsBlockingStub> {
  public JobRoutes(LeaderGrpcClient swarm) {
    super(swarm, JobsGrpc::newBlockingStub);
  }

  public void run(ApiExchange exchange) throws IOException {
    exchange.reply(201, JobJsonMappings.RUN.write(leader().runJob(runRequest(exchange))));
  }

  public void previewRun(ApiExchange exchange) throws IOException {
    PreviewReply.send(
        exchange, swarm, PreviewedOperation.newBuilder().setRunJob(runRequest(exchange)));
  }

  private RunJobRequest runRequest(ApiExchange exchange) {
    return RunJobRequest.newBuilder()
        .setServiceId(serviceId(exchange))
        .setRequestId(exchange.parameter("request").orElse(""))
        .build();
  }

  public void list(ApiExchange exchange) throws IOException {
    ListRunsRequest request =
        ListRunsRequest.newBuilder().setServiceId(serviceId(exchange)).build();
    exchange.reply(200, JobJsonMappings.RUNS.write(leader().listRuns(request)));
  }
}
