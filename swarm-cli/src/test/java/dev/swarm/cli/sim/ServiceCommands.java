package dev.swarm.cli.sim;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.framework.RollbackAccessFlags;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.client.command.spec.ServiceSpecBuilder;
import dev.swarm.cli.client.command.spec.ServiceSpecUpdater;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.TaskMove;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdatesGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.GetServiceRequest;
import docker.swarmkit.v1.GetServiceResponse;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the commands about services. The real client's code turns their flags into specs. */
record ServiceCommands(SimClient client) {
  private static final List<Flag> CREATE = ServiceFlags.create();
  private static final List<Flag> UPDATE = ServiceFlags.update();

  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    return switch (line.name()) {
      case "swarm service create", "docker service create" -> create(line);
      case "swarm rebalance" ->
          client
              .services()
              .thenCompose(all ->
                  client.call(
                      TaskMovesGrpc.getRebalanceMethod(),
                      RebalanceRequest.newBuilder()
                          .addAllServiceIds(
                              line.operands().stream()
                                  .map(name -> named(all, name).getId())
                                  .toList())
                          .build()))
              .thenCompose(this::awaitMoves);
      default -> client.services().thenCompose(all -> run(line, named(all, line.target())));
    };
  }

  private CompletionStage<Result> run(ScriptLine line, Service service) {
    String id = service.getId();
    UpdateActionRequest action = UpdateActionRequest.newBuilder().setServiceId(id).build();
    ServiceProgressRequest.Builder progress =
        ServiceProgressRequest.newBuilder()
            .setServiceId(id)
            .setSince(service.getMeta().getVersion().getIndex());
    return switch (line.name()) {
      case "swarm service update" ->
          client
              .call(
                  ControlGrpc.getUpdateServiceMethod(),
                  update(service)
                      .setSpec(edited(line, service.getSpec()))
                      .setKeepData(client.keepData())
                      .build())
              .thenCompose(reply -> client.awaitService(progress.setRollout(reply.getRollout())));
      case "swarm service rollback" ->
          client
              .call(
                  ControlGrpc.getUpdateServiceMethod(),
                  update(service)
                      .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                      .setRollbackAccess(rollbackAccess(line))
                      .build())
              .thenCompose(reply ->
                  client.awaitService(
                      progress
                          .setRollout(reply.getRollout())
                          .clearSince()
                          .setExpectsRollback(true)));
      case "docker service update" ->
          resubmit(
              service.toBuilder().setSpec(edited(line, service.getSpec())).build(),
              UpdateServiceRequest.Rollback.NONE);
      case "docker service rollback" -> rollBackResubmission(id);
      case "swarm service rm", "docker service rm" -> remove(service);
      case "swarm service promote" ->
          client
              .call(UpdatesGrpc.getPromoteServiceMethod(), action)
              .thenCompose(_ -> client.awaitService(progress));
      case "swarm service pause" -> client.submit(UpdatesGrpc.getPauseUpdateMethod(), action);
      case "swarm service resume" ->
          client
              .call(UpdatesGrpc.getResumeUpdateMethod(), action)
              .thenCompose(_ -> client.awaitService(progress));
      case "swarm service run" ->
          client.submit(
              JobsGrpc.getRunJobMethod(),
              RunJobRequest.newBuilder()
                  .setServiceId(id)
                  .setRequestId(client.simulation().ids().next())
                  .build());
      case "swarm service restart", "client service start" -> restart(id);
      case "client task rm" ->
          client.submit(
              ControlGrpc.getRemoveTaskMethod(),
              RemoveTaskRequest.newBuilder()
                  .setTaskId(
                      TaskViews.of(client.state(), new ServiceId(id))
                          .map(task -> task.id().value())
                          .min(Comparator.naturalOrder())
                          .orElse("none"))
                  .build());
      default -> throw client.unknownCommand();
    };
  }

  private static RollbackAccess rollbackAccess(ScriptLine line) {
    if (line.has(RollbackAccessFlags.KEEP)) {
      return RollbackAccess.ROLLBACK_ACCESS_KEEP;
    }
    return line.has(RollbackAccessFlags.WIDEN)
        ? RollbackAccess.ROLLBACK_ACCESS_WIDEN
        : RollbackAccess.ROLLBACK_ACCESS_REFUSE;
  }

  /** Submits the service's spec, as Docker's clients do with or without a change. */
  private CompletionStage<Result> resubmit(
      Service service, UpdateServiceRequest.Rollback rollback) {
    return client.submit(
        ControlGrpc.getUpdateServiceMethod(),
        update(service)
            .setSpec(service.getSpec())
            .setRollback(rollback)
            .setDockerClient(true)
            .build());
  }

  /** Rolls an unchanged update back, as an image updater does if its wait times out. */
  private CompletionStage<Result> rollBackResubmission(String id) {
    return client
        .call(
            ControlGrpc.getGetServiceMethod(),
            GetServiceRequest.newBuilder().setServiceId(id).setDockerClient(true).build())
        .thenApply(GetServiceResponse::getService)
        .thenCompose(seen ->
            resubmit(
                seen,
                seen.getPreviousSpec().equals(seen.getSpec())
                    ? UpdateServiceRequest.Rollback.PREVIOUS
                    : UpdateServiceRequest.Rollback.NONE));
  }

  private static Service named(List<Service> all, String name) {
    return find(all, name).orElseThrow(() -> SimClient.refusal("no service " + name));
  }

  static Optional<Service> find(List<Service> all, String name) {
    return all.stream()
        .filter(one -> one.getSpec().getAnnotations().getName().equals(name))
        .findFirst();
  }

  static UpdateServiceRequest.Builder update(Service service) {
    return UpdateServiceRequest.newBuilder()
        .setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion());
  }

  CompletionStage<Result> remove(Service service) {
    return client.submit(
        ControlGrpc.getRemoveServiceMethod(),
        RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build());
  }

  private CompletionStage<Result> create(ScriptLine line) {
    try {
      ServiceSpec.Builder spec =
          ServiceSpecBuilder.of(
              CommandLineParser.parse(CREATE, true, line.without(List.of("--yes")).flags()).flags(),
              line.operands(),
              Map.of(),
              client);
      return client
          .call(
              ControlGrpc.getCreateServiceMethod(),
              CreateServiceRequest.newBuilder()
                  .setSpec(spec)
                  .setKeepData(client.keepData())
                  .build())
          .thenCompose(reply ->
              line.name().startsWith("docker ")
                  ? CompletableFuture.completedStage(Result.ACCEPTED)
                  : client.awaitService(
                      ServiceProgressRequest.newBuilder()
                          .setServiceId(reply.getService().getId())
                          .setRollout(reply.getService().getSpecVersion().getIndex())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServiceSpec edited(ScriptLine line, ServiceSpec old) {
    try {
      ServiceSpec.Builder spec = old.toBuilder();
      ServiceSpecUpdater.apply(
          CommandLineParser.parse(UPDATE, false, line.without(List.of("--yes")).flags()).flags(),
          spec,
          Map.of(),
          client);
      return spec.build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletionStage<Result> restart(String id) {
    ScriptLine line = client.line();
    RestartServiceRequest request =
        RestartServiceRequest.newBuilder()
            .setServiceId(id)
            .setExited(line.name().equals("client service start"))
            .setNodeId(line.value("node").map(client::nodeId).orElse(""))
            .build();
    String stack =
        client
            .state()
            .services()
            .find(new ServiceId(id))
            .map(service -> StackLabel.of(service.spec().getAnnotations()))
            .orElse("");
    if (!request.getExited() || stack.isEmpty() || !new ConfirmingClient(client).confirms()) {
      return client
          .call(TaskMovesGrpc.getRestartServiceMethod(), request)
          .thenCompose(this::awaitMoves);
    }
    // The dashboard starts a stack's services in this way.
    ChangeStackRequest.Builder change = ChangeStackRequest.newBuilder().setStack(stack);
    change.addOperationsBuilder().setRestartService(request);
    return client.submit(ConfirmationsGrpc.getChangeStackMethod(), change.build());
  }

  private CompletionStage<Result> awaitMoves(MovePlan plan) {
    return SimClient.each(
        plan.getMovesList().stream().map(TaskMove::getServiceId).distinct().toList(),
        id ->
            client.await(
                TaskMovesGrpc.getListMovesMethod(),
                ListMovesRequest.newBuilder()
                    .setServiceId(id)
                    .setSinceMillis(plan.getStartedAtMillis())
                    .build(),
                moves ->
                    SimClient.progress(moves.getRemaining() == 0, moves.getFailuresCount() > 0)));
  }
}
