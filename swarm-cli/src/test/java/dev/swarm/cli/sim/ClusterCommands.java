package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.ReadIndexRequest;
import dev.swarm.v1.RecordBackupRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.UpdateClusterRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Runs the commands about the swarm as a whole. */
record ClusterCommands(SimClient client) {
  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    Simulation simulation = client.simulation();
    return switch (line.name()) {
      case "swarm update" ->
          update(spec -> {
            line.duration("dispatcher-heartbeat")
                .map(Durations::toWire)
                .ifPresent(spec.getDispatcherBuilder()::setHeartbeatPeriod);
            line.value("data-path-encryption")
                .ifPresent(value ->
                    spec.getAnnotationsBuilder().putLabels(DataPathEncryption.LABEL, value));
          });
      case "swarm ca" -> {
        // With role changes, the managers are nodes, but have no agent to renew a certificate.
        if (!line.has("rotate")
            || !simulation.roots().hasUnusedRoot()
            || simulation.has(Feature.ROLE_CHANGES)) {
          throw SimClient.refusal("the simulator cannot rotate this root CA");
        }
        yield update(spec ->
            spec.getCaConfigBuilder().setForceRotate(spec.getCaConfig().getForceRotate() + 1));
      }
      case "swarm health" ->
          client
              .services()
              .thenApply(_ -> {
                HealthReport report = client.leader().api().diagnose(_ -> true).report();
                simulation.note("health: " + report.problems());
                return report.status() == HealthReport.Status.HEALTHY
                    ? Result.SUCCEEDED
                    : Result.FAILED;
              });
      case "swarm whatif" -> {
        WhatIfRequest.Builder request =
            WhatIfRequest.newBuilder().addAllDrain(line.values("drain"));
        request
            .getDrainOptionsBuilder()
            .setAllowPending(line.has("allow-pending"))
            .setLeaveVolumes(line.has("leave-volumes"));
        line.value("scale")
            .map(scale -> scale.split("="))
            .ifPresent(scale -> request.putScale(scale[0], Long.parseLong(scale[1])));
        yield client
            .call(WhatIfGrpc.getPredictMethod(), request.build())
            .thenApply(_ -> Result.SUCCEEDED);
      }
      case "swarm backup" ->
          client
              .call(RecoveryGrpc.getReadIndexMethod(), ReadIndexRequest.getDefaultInstance())
              .thenCompose(_ -> done(simulation.membership()::backUp))
              .thenCompose(result ->
                  client
                      .submit(
                          RecoveryGrpc.getRecordBackupMethod(),
                          RecordBackupRequest.getDefaultInstance())
                      .exceptionally(_ -> result));
      case "swarm restore" ->
          line.operands().isEmpty()
              ? client
                  .leader()
                  .api()
                  .describeRestore()
                  .thenAccept(client.operation()::exchanged)
                  .thenCompose(_ ->
                      client.submit(
                          RecoveryGrpc.getFinishRestoreMethod(),
                          FinishRestoreRequest.getDefaultInstance()))
              : done(simulation.membership()::restore);
      case "swarm init" ->
          done(() ->
              simulation
                  .membership()
                  .forceNewCluster(
                      simulation
                          .manager(line.target())
                          .orElseThrow(() -> SimClient.refusal("no such manager")),
                      client.operation()));
      case "disk snapshot" ->
          done(() -> simulation.host(line.target()).ifPresent(SimWorkerHost::takeDiskSnapshot));
      case "upgrade" ->
          client
              .leader()
              .control()
              .submit(FeatureLevels.raise(List.of(FeatureLevel.known())))
              .handle((_, error) -> error == null ? Result.ACCEPTED : Result.UNKNOWN);
      default -> throw client.unknownCommand();
    };
  }

  private static CompletionStage<Result> done(Runnable action) {
    action.run();
    return CompletableFuture.completedStage(Result.ACCEPTED);
  }

  private CompletionStage<Result> update(Consumer<ClusterSpec.Builder> edit) {
    Cluster cluster = client.state().cluster().orElseThrow();
    ClusterSpec.Builder spec = cluster.object().getSpec().toBuilder();
    edit.accept(spec);
    return client.submit(
        ControlGrpc.getUpdateClusterMethod(),
        UpdateClusterRequest.newBuilder()
            .setClusterId(cluster.id())
            .setClusterVersion(ToWire.version(cluster.meta().version()))
            .setSpec(spec)
            .build());
  }
}
