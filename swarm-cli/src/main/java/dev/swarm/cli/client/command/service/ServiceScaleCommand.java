package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.spec.ServiceSpecUpdater;
import dev.swarm.cli.client.command.spec.VolumeFlags;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm service scale}. */
public final class ServiceScaleCommand {
  private ServiceScaleCommand() {}

  public static Command command() {
    return Command.of(
        "service scale",
        "SERVICE=REPLICAS [SERVICE=REPLICAS...]",
        1,
        Command.ANY,
        "Set the number of replicas of one or more services",
        List.of(
            Flag.toggle("detach", "Do not wait for the services to converge").withLetter('d'),
            VolumeFlags.MULTIPLE_WRITERS),
        ServiceScaleCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    for (String operand : operands) {
      TextSplitter.Pair pair = TextSplitter.pair(operand);
      if (pair.key().isEmpty() || pair.value().isEmpty()) {
        throw UsageError.conflict(
            "'swarm service scale' takes SERVICE=REPLICAS, not " + TextSplitter.quoted(operand));
      }
    }
    int code = 0;
    List<ServiceWaiter.Watched> scaled = new ArrayList<>();
    for (String operand : operands) {
      TextSplitter.Pair pair = TextSplitter.pair(operand);
      try {
        String id = scale(commandContext, parsedFlags, pair.key(), pair.value());
        scaled.add(ServiceWaiter.Watched.changed(id, pair.key(), 0));
      } catch (DaemonErrorException e) {
        code = failed(commandContext, pair.key(), "Error response from daemon: " + e.getMessage());
      } catch (IOException | IllegalArgumentException e) {
        code = failed(commandContext, pair.key(), String.valueOf(e.getMessage()));
      }
    }
    return parsedFlags.on("detach")
        ? code
        : Math.max(code, ServiceWaiter.await(commandContext, scaled, false));
  }

  private static int failed(CommandContext commandContext, String service, String why) {
    commandContext.err().print(service + ": " + why + "\n");
    return 1;
  }

  private static String scale(
      CommandContext commandContext, ParsedFlags parsedFlags, String reference, String count)
      throws IOException {
    long replicas;
    try {
      replicas = NumberParser.uint(count);
    } catch (InvalidValueException e) {
      throw new IllegalArgumentException("the number of replicas must be " + e.getMessage(), e);
    }
    var scaling =
        new OptimisticSpecUpdater<>(
            "service " + reference,
            ServiceJsonMappings.SERVICE_SPEC,
            () -> ServiceSpec.newBuilder(),
            () -> commandContext.service(reference),
            spec -> {
              if (!ServiceSpecUpdater.scale(spec, replicas)) {
                throw new IllegalArgumentException(
                    "a global service cannot be scaled: it runs one task on every node");
              }
              VolumeFlags.applyMultipleWriters(parsedFlags, spec.getAnnotationsBuilder());
            },
            service -> commandContext.api().post(service.updateTarget("services"), service.spec()));
    OptimisticSpecUpdater.UpdateResult updateResult =
        scaling.run(
            commandContext,
            commandContext.service(reference),
            OptimisticSpecUpdater.ConflictPolicy.OVERRIDE);
    commandContext.warn(updateResult.answer());
    commandContext.line(reference + " scaled to " + replicas);
    return updateResult.object().id();
  }
}
