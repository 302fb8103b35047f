package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.progress.DrainProgress;
import dev.swarm.v1.AbortMaintenanceRequest;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.v1.MaintenanceGrpc;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.NodeMaintenance;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Runs the commands about nodes. */
record NodeCommands(SimClient client) {
  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    return switch (line.name()) {
      case "swarm node update", "docker node update" ->
          update(spec -> {
            line.value("availability")
                .ifPresent(value ->
                    spec.setAvailability(Availability.valueOf(value.toUpperCase(Locale.ROOT))));
            line.value("label-add")
                .map(label -> label.split("="))
                .ifPresent(label -> spec.getAnnotationsBuilder().putLabels(label[0], label[1]));
          });
      case "swarm node promote" -> update(spec -> spec.setDesiredRole(NodeRole.MANAGER));
      case "swarm node demote" -> update(spec -> spec.setDesiredRole(NodeRole.WORKER));
      case "swarm node rm" ->
          client.submit(
              ControlGrpc.getRemoveNodeMethod(),
              RemoveNodeRequest.newBuilder()
                  .setNodeId(client.nodeId(line.target()))
                  .setForce(line.has("force"))
                  .build());
      case "swarm node drain" -> drain(line, client.nodeId(line.target()));
      case "swarm node maintain" -> maintain(line);
      default -> throw client.unknownCommand();
    };
  }

  private CompletionStage<Result> update(Consumer<NodeSpec.Builder> edit) {
    String id = client.nodeId(client.line().target());
    return client
        .call(ControlGrpc.getGetNodeMethod(), GetNodeRequest.newBuilder().setNodeId(id).build())
        .thenCompose(reply -> {
          NodeSpec.Builder spec = reply.getNode().getSpec().toBuilder();
          edit.accept(spec);
          return client.submit(
              ControlGrpc.getUpdateNodeMethod(),
              UpdateNodeRequest.newBuilder()
                  .setNodeId(id)
                  .setNodeVersion(reply.getNode().getMeta().getVersion())
                  .setSpec(spec)
                  .build());
        });
  }

  private CompletionStage<Result> drain(ScriptLine line, String id) {
    DrainNodeRequest.Builder request =
        DrainNodeRequest.newBuilder()
            .setNodeId(id)
            .setAllowPending(line.has("allow-pending"))
            .setStopPinned(line.has("stop-pinned"))
            .setLeaveVolumes(line.has("leave-volumes"))
            .setMoveVolumes(line.has("move-volumes"));
    line.duration("deadline").map(Durations::toWire).ifPresent(request::setDeadline);
    return client
        .call(DrainsGrpc.getDrainNodeMethod(), request.build())
        .thenCompose(_ ->
            client.await(
                DrainsGrpc.getGetDrainStatusMethod(),
                GetDrainStatusRequest.newBuilder().setNodeId(id).build(),
                DrainProgress::of));
  }

  private CompletionStage<Result> maintain(ScriptLine line) {
    if (line.has("abort")) {
      return client.submit(
          MaintenanceGrpc.getAbortMaintenanceMethod(),
          AbortMaintenanceRequest.getDefaultInstance());
    }
    MaintenanceOptions options =
        MaintenanceOptions.newBuilder()
            .setAllowPending(line.has("allow-pending"))
            .setMonitor(Durations.toWire(Duration.ofSeconds(2)))
            .setTimeout(Durations.toWire(Duration.ofSeconds(20)))
            .setDrainDeadline(Durations.toWire(Duration.ofSeconds(15)))
            .build();
    return (line.has("resume")
            ? client.call(
                MaintenanceGrpc.getResumeMaintenanceMethod(),
                ResumeMaintenanceRequest.getDefaultInstance())
            : client.call(
                MaintenanceGrpc.getStartMaintenanceMethod(),
                StartMaintenanceRequest.newBuilder()
                    .addAllNodeIds(line.operands().stream().map(client::nodeId).toList())
                    .setOptions(options)
                    .build()))
        .thenCompose(this::advance);
  }

  /** Advances the run until it ends. The operator's command succeeds immediately. */
  private CompletionStage<Result> advance(MaintenanceStatus first) {
    AdvanceMaintenanceRequest.Builder request =
        AdvanceMaintenanceRequest.newBuilder().setClientId(first.getClientId());
    return client.await(() ->
        client
            .call(MaintenanceGrpc.getAdvanceMaintenanceMethod(), request.build())
            .thenApply(status -> {
              if (status.getCurrent().getPhase() == NodeMaintenance.Phase.COMMAND) {
                request.setReport(
                    CommandReport.newBuilder()
                        .setNodeId(status.getCurrent().getId())
                        .setResult(
                            request.hasReport()
                                ? CommandReport.Result.EXITED
                                : CommandReport.Result.RUNNING));
              }
              return SimClient.progress(
                  status.getState() != MaintenanceRun.State.RUNNING,
                  status.getState() != MaintenanceRun.State.COMPLETED);
            }));
  }
}
