package dev.swarm.cli.daemon.api.routes.stack;

import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.routes.backend.ConfirmedRoutes;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.compose.project.ProjectSwitch;
import dev.swarm.compose.project.ProjectSwitch.Edit;
import dev.swarm.compose.project.ProjectSwitch.StartExited;
import dev.swarm.compose.project.ProjectSwitch.Step;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.TaskMovesGrpc.TaskMovesBlockingStub;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Stops, starts and restarts a stack's services, as {@code swarm compose} does without files. */
public final class ProjectRoutes extends LeaderRoutes<TaskMovesBlockingStub> {
  /** The command that a route stands for. */
  public enum Command {
    STOP,
    START,
    RESTART
  }

  public ProjectRoutes(LeaderGrpcClient swarm) {
    super(swarm, TaskMovesGrpc::newBlockingStub);
  }

  public Route.Action run(Command command) {
    return exchange -> {
      List<Step> steps = steps(exchange, command);
      List<String> warnings =
          ConfirmedRoutes.current().isPresent()
              ? runTogether(stackName(exchange), steps)
              : runOneByOne(steps);
      exchange.reply(200, Json.object().set("Warnings", Json.strings(warnings)));
    };
  }

  /**
   * Sends all steps in one request, because the user's confirmation covers only one request to the
   * leader. Returns the warnings.
   */
  private List<String> runTogether(String stack, List<Step> steps) {
    ChangeStackRequest.Builder request = ChangeStackRequest.newBuilder().setStack(stack);
    steps.forEach(step -> request.addOperations(operation(step)));
    return swarm
        .stub(ConfirmationsGrpc::newBlockingStub)
        .changeStack(request.build())
        .getWarningsList();
  }

  /**
   * Sends a request for each service. Unlike {@link #runTogether}, this works with a leader of
   * release 0.4.0 and with any number of services, and retries an update after a concurrent change.
   */
  private List<String> runOneByOne(List<Step> steps) {
    Services services = SwarmClient.of(swarm.channels()).services();
    List<String> warnings = new ArrayList<>();
    for (Step step : steps) {
      switch (step) {
        case Edit(Service service, var change) ->
            warnings.addAll(
                services.update(service.getId(), builder -> builder.spec(change)).warnings());
        case StartExited(Service service) -> {
          var _ = leader().restartService(startExited(service));
        }
      }
    }
    return warnings;
  }

  public Route.Action preview(Command command) {
    return exchange -> {
      List<PreviewedOperation> operations =
          steps(exchange, command).stream().map(ProjectRoutes::operation).toList();
      PreviewReply.send(exchange, PreviewReply.ask(swarm, operations));
    };
  }

  private List<Step> steps(ApiExchange exchange, Command command) throws IOException {
    String stack = stackName(exchange);
    ListServicesRequest.Builder request = ListServicesRequest.newBuilder();
    request.getFiltersBuilder().putLabels(StackLabel.KEY, stack);
    List<Service> services = swarm.control().listServices(request.build()).getServicesList();
    if (services.isEmpty()) {
      throw ApiErrorException.notFound("nothing found in stack: " + stack);
    }
    return command == Command.STOP
        ? ProjectSwitch.stop(services)
        : ProjectSwitch.start(services, command == Command.RESTART);
  }

  private static PreviewedOperation operation(Step step) {
    return switch (step) {
      case Edit(Service service, var change) -> {
        UpdateServiceRequest.Builder update =
            UpdateServiceRequest.newBuilder()
                .setServiceId(service.getId())
                .setServiceVersion(service.getMeta().getVersion())
                .setSpec(service.getSpec());
        change.accept(update.getSpecBuilder());
        yield PreviewedOperation.newBuilder().setUpdateService(update).build();
      }
      case StartExited(Service service) ->
          PreviewedOperation.newBuilder().setRestartService(startExited(service)).build();
    };
  }

  private static RestartServiceRequest startExited(Service service) {
    return RestartServiceRequest.newBuilder().setServiceId(service.getId()).setExited(true).build();
  }
}
