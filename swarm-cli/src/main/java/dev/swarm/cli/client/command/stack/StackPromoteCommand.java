package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.v1.DeployStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm stack promote}. */
public final class StackPromoteCommand {
  private StackPromoteCommand() {}

  public static Command command() {
    return Command.of(
        "stack promote",
        "STACK",
        1,
        1,
        "Accept the canaries of all services of a stack, and continue its deploy",
        List.of(
            Flag.toggle("detach", "Do not wait for the services to converge").withLetter('d'),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q')),
        StackPromoteCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String stack = StackResourceFetcher.named(operands.getFirst()).name();
    // Read first, because the promotion may end the deploy.
    Optional<DeployStatus> deploy = activeDeploy(context, stack);
    List<String> names =
        context
            .api()
            .post(RequestTarget.of("stacks", stack, "promote"), null)
            .path("Services")
            .valueStream()
            .map(JsonNode::asText)
            .toList();
    names.forEach(name -> context.line("Promoted service " + name));
    if (flags.on("detach")) {
      return 0;
    }
    if (deploy.isPresent()) {
      return new DeployWatcher(context, flags).followFrom(deploy.get());
    }
    List<ServiceWaiter.Watched> services = new ArrayList<>();
    for (String name : names) {
      services.add(
          ServiceWaiter.Watched.changed(context.service(name).path("ID").asText(), name, 0));
    }
    return ServiceWaiter.await(context, services, flags.on("quiet"));
  }

  /** A stack from {@code docker stack deploy} has no stored deploy. */
  private static Optional<DeployStatus> activeDeploy(CommandContext context, String stack)
      throws IOException {
    try {
      return Optional.of(
              DeployJsonMappings.STATUS.readResponse(
                  DeployStatus.class,
                  context.api().get(RequestTarget.of("stacks", stack, "deploy"))))
          .filter(status -> DeployReport.isActive(status.getDeployment()));
    } catch (DaemonErrorException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
