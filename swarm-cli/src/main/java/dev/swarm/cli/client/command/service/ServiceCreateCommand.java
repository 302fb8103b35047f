package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.client.command.spec.ServiceSpecBuilder;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.ServiceJsonMappings;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@code swarm service create}. */
public final class ServiceCreateCommand {
  private ServiceCreateCommand() {}

  public static Command command() {
    return Command.of(
            "service create",
            "IMAGE [COMMAND] [ARG...]",
            1,
            Command.ANY,
            "Create a new service",
            ServiceFlags.create(),
            ServiceCreateCommand::run)
        .withFlagsFirst();
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    Map<String, String> environment = commandContext.clientEnvironment().environment();
    ServiceSpec.Builder spec =
        ServiceSpecBuilder.of(
            parsedFlags, operands, environment, new ApiObjectIdResolver(commandContext.api()));
    SpecSupportValidator.require(commandContext, spec.build(), ServiceSpec.getDefaultInstance());
    Map<String, String> headers =
        parsedFlags.on("with-registry-auth")
            ? RegistryAuthHeaderBuilder.header(operands.getFirst(), environment)
            : Map.of();
    Optional<String> unpinned =
        parsedFlags.on("no-resolve-image")
            ? Optional.empty()
            : ImageDigestResolver.pin(commandContext, spec, parsedFlags.on("with-registry-auth"));
    JsonNode answer =
        DataPrompt.of(commandContext, parsedFlags)
            .send(
                RequestTarget.of("services", "create"),
                target ->
                    commandContext
                        .api()
                        .post(
                            target, ServiceJsonMappings.SERVICE_SPEC.write(spec.build()), headers));
    commandContext.warn(answer);
    unpinned.filter(_ -> !ImageDigestResolver.isPushed(answer)).ifPresent(commandContext::warn);
    String id = ApiViews.Named.of(answer).id();
    commandContext.line(id);
    String name = parsedFlags.has("name") ? parsedFlags.text("name") : id;
    return ServiceUpdateCommand.wait(
        commandContext,
        parsedFlags,
        ServiceWaiter.Watched.changed(id, name, 0),
        ServiceJsonMappings.SERVICE_SPEC.write(spec.build()));
  }
}
