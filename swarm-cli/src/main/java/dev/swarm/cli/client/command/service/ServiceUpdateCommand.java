package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.client.command.spec.ServiceSpecUpdater;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ServiceJsonMappings;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Implements {@code swarm service update}. */
public final class ServiceUpdateCommand {
  private static final List<String> ALLOWED_WITH_ROLLBACK =
      List.of("rollback", "detach", "quiet", "host", "yes");

  private ServiceUpdateCommand() {}

  public static Command command() {
    return Command.of(
        "service update",
        "SERVICE",
        1,
        1,
        "Update a service",
        ServiceFlags.update(),
        ServiceUpdateCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = operands.getFirst();
    JsonNode service = commandContext.service(reference);
    if (parsedFlags.on("rollback")) {
      for (String name : parsedFlags.names()) {
        if (!ALLOWED_WITH_ROLLBACK.contains(name)) {
          throw UsageError.conflict("--rollback cannot be combined with --" + name);
        }
      }
      return ServiceRollbackCommand.rollback(commandContext, parsedFlags, reference, service);
    }
    Map<String, String> environment = commandContext.clientEnvironment().environment();
    List<String> warnings = new ArrayList<>();
    var update =
        new OptimisticSpecUpdater<>(
            "service " + reference,
            ServiceJsonMappings.SERVICE_SPEC,
            () -> ServiceSpec.newBuilder(),
            () -> commandContext.service(reference),
            spec -> {
              ServiceSpec before = spec.build();
              ServiceSpecUpdater.apply(
                  parsedFlags, spec, environment, new ApiObjectIdResolver(commandContext.api()));
              SpecSupportValidator.require(commandContext, spec.build(), before);
              warnings.clear();
              if (parsedFlags.has("image") && !parsedFlags.on("no-resolve-image")) {
                ImageDigestResolver.pin(commandContext, spec, parsedFlags.on("with-registry-auth"))
                    .ifPresent(warnings::add);
              }
            },
            changed ->
                DataPrompt.of(commandContext, parsedFlags)
                    .sendSpec(
                        changed.updateTarget("services"),
                        target ->
                            send(
                                commandContext, parsedFlags, environment, target, changed.spec())));
    OptimisticSpecUpdater.UpdateResult updateResult =
        update.run(commandContext, service, OptimisticSpecUpdater.ConflictPolicy.MERGE);
    commandContext.warn(updateResult.answer());
    if (!ImageDigestResolver.isPushed(updateResult.answer())) {
      warnings.forEach(commandContext::warn);
    }
    commandContext.line(reference);
    return wait(
        commandContext,
        parsedFlags,
        ServiceWaiter.Watched.changed(
            updateResult.object().id(), reference, updateResult.object().version()),
        updateResult.object().spec());
  }

  private static JsonNode send(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      Map<String, String> environment,
      RequestTarget requestTarget,
      JsonNode spec)
      throws IOException {
    if (!parsedFlags.on("with-registry-auth")) {
      return commandContext.api().post(requestTarget.with("registryAuthFrom", "spec"), spec);
    }
    String image =
        ServiceJsonMappings.SERVICE_SPEC
            .readResponse(ServiceSpec.class, spec)
            .getTask()
            .getContainer()
            .getImage();
    return commandContext
        .api()
        .post(requestTarget, spec, RegistryAuthHeaderBuilder.header(image, environment));
  }

  /** Waits for the service's tasks, and then for the domains of {@code spec}. */
  static int wait(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      ServiceWaiter.Watched service,
      JsonNode spec)
      throws IOException {
    if (parsedFlags.on("detach")) {
      return 0;
    }
    boolean quiet = parsedFlags.on("quiet");
    int code = ServiceWaiter.await(commandContext, List.of(service), quiet);
    if (code == 0 && spec.isObject()) {
      DomainWaiter.awaitRoutes(
          commandContext,
          List.of(ServiceJsonMappings.SERVICE_SPEC.readResponse(ServiceSpec.class, spec)),
          quiet);
    }
    return code;
  }
}
