package dev.swarm.cli.client.command.secret;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.DeployStepPrinter;
import dev.swarm.cli.client.command.service.DomainWaiter;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.operation.deploy.DeploySteps;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Implements {@code swarm secret rotate} and {@code swarm config rotate}. */
public final class SecretOrConfigRotateCommand {
  private SecretOrConfigRotateCommand() {}

  public static Command command(SecretOrConfigKind kind) {
    return Command.of(
        kind.noun() + " rotate",
        kind.operand() + " file|-",
        2,
        2,
        "Replace a " + kind.noun() + "'s data, and update the services that use it",
        List.of(
            Flag.toggle("detach", "Do not wait for the services to converge").withLetter('d'),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q'),
            Flag.toggle("rerun-jobs", "Also update jobs, which runs them again")),
        (commandContext, given, operands) -> run(commandContext, given, operands, kind));
  }

  private static int run(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      List<String> operands,
      SecretOrConfigKind kind)
      throws IOException {
    byte[] data =
        SecretOrConfigCreateCommand.read(
            commandContext.clientEnvironment().in(), operands.get(1), kind);
    // A config has the same ID and name fields as a secret.
    Secret old =
        SecretAndConfigJsonMappings.SECRET.readResponse(
            Secret.class, commandContext.api().get(kind.one(operands.getFirst())));
    JsonNode request =
        RevisionJsonMappings.ROTATE.write(
            RotateDataRequest.newBuilder()
                .setData(ByteString.copyFrom(data))
                .setRerunJobs(parsedFlags.on("rerun-jobs"))
                .build());
    String what = kind.noun() + " " + old.getSpec().getAnnotations().getName();
    JsonNode reply;
    try {
      reply =
          commandContext
              .api()
              .post(RequestTarget.of(kind.noun() + "s", old.getId(), "rotate"), request);
    } catch (DaemonErrorException e) {
      throw e.isUnsupported()
          ? new IOException(
              "cannot rotate %s: the daemon or the leader does not support rotation (%s)"
                  .formatted(what, e.getMessage()),
              e)
          : e;
    }
    RotateDataResponse rotated =
        RevisionJsonMappings.ROTATED.readResponse(RotateDataResponse.class, reply);
    commandContext.line(
        rotated.getCreated()
            ? "Creating version " + rotated.getVersion() + " of " + what
            : "Version " + rotated.getVersion() + " of " + what + " already has this data");
    List<DeployStep> updates = DeploySteps.ofServices(rotated.getServicesList());
    Stream.concat(updates.stream(), DeploySteps.ofPruned(rotated.getPrunedList()).stream())
        .forEach(step -> DeployStepPrinter.print(commandContext, "", step));
    rotated.getWarningsList().forEach(commandContext::warn);
    if (parsedFlags.on("detach")) {
      return 0;
    }
    int code =
        ServiceWaiter.await(
            commandContext,
            updates.stream()
                .map(step ->
                    ServiceWaiter.Watched.changed(step.getId(), step.getName(), step.getSince()))
                .toList(),
            parsedFlags.on("quiet"));
    if (code == 0) {
      DomainWaiter.awaitRoutes(
          commandContext, withRouteOptions(commandContext, updates), parsedFlags.on("quiet"));
    }
    return code;
  }

  /** The proxy accepts old passwords until its own tasks are replaced. */
  private static List<ServiceSpec> withRouteOptions(
      CommandContext context, List<DeployStep> updates) throws IOException {
    List<ServiceSpec> specs = new ArrayList<>();
    for (DeployStep step : updates) {
      JsonNode service = context.service(step.getId());
      specs.add(ServiceJsonMappings.SERVICE.readResponse(Service.class, service).getSpec());
    }
    return specs.stream().filter(RouteOption::anyIn).toList();
  }
}
