package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.Specs;
import dev.swarm.v1.ApplicationsGrpc;
import dev.swarm.v1.DeclareServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Runs {@code client declare SERVICE VERSION [PAYLOAD REPLICAS]}, as a copy of an application does
 * when it starts. A declaration without a payload retires the service.
 */
record ApplicationCommands(SimClient client) {
  /** Like the Java client, retries until the leader knows the version. */
  CompletionStage<Operation.Result> run() {
    ScriptLine line = client.line();
    var request = DeclareServiceRequest.newBuilder().setName(line.target());
    request
        .getDeclarationBuilder()
        .setVersion(Long.parseLong(line.operands().get(1)))
        .setChangedFieldsOnly(line.has("changes"));
    if (line.operands().size() > 2) {
      request.getDeclarationBuilder().setSpec(spec(line));
    }
    return client
        .await(
            () ->
                client
                    .call(ApplicationsGrpc.getDeclareServiceMethod(), request.build())
                    .thenApply(_ -> SimClient.progress(true, false)))
        .thenApply(this::checkNotRejected);
  }

  private Operation.Result checkNotRejected(Operation.Result result) {
    if (result == Operation.Result.FAILED) {
      client.simulation().reportViolation("a valid declaration is rejected: " + client.line());
    }
    return result == Operation.Result.SUCCEEDED ? Operation.Result.ACCEPTED : result;
  }

  private static ServiceSpec spec(ScriptLine line) {
    ServiceBuilder service =
        Specs.generic(line.target(), SimApplicationEngine.RUNTIME, line.operands().get(2))
            .replicas(Integer.parseInt(line.operands().get(3)));
    if (line.has("sharded")) {
      service.sharded();
    }
    if (line.has("start-first")) {
      service.spec(
          spec ->
              spec.getUpdateBuilder()
                  .setParallelism(1)
                  .setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    }
    if (line.has("canary")) {
      service.canaries(1).promoteAfter(Duration.ofSeconds(5));
    }
    return service.build();
  }
}
