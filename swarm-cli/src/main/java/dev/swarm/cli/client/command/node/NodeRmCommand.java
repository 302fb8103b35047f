package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Implements {@code swarm node rm}. */
public final class NodeRmCommand {
  private static final Duration DEMOTION_TIME_MAX = Duration.ofSeconds(30);

  private NodeRmCommand() {}

  public static Command command() {
    return Command.of(
        "node rm",
        "NODE [NODE...]",
        1,
        Command.ANY,
        "Remove one or more nodes from the swarm",
        List.of(
            Flag.toggle("force", "Remove a node even if it is not down").withLetter('f'),
            DataPrompt.flag()),
        NodeRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    return commandContext.forEach(
        operands,
        reference -> {
          RequestTarget requestTarget = RequestTarget.of("nodes", reference);
          JsonNode reply =
              DataPrompt.of(commandContext, parsedFlags)
                  .send(
                      parsedFlags.on("force") ? requestTarget.with("force", "1") : requestTarget,
                      target -> remove(commandContext, target));
          commandContext.warn(reply);
          commandContext.line(reference);
        });
  }

  /** {@code node demote} returns before the node has left the Raft group. */
  private static JsonNode remove(CommandContext context, RequestTarget target) throws IOException {
    return new DaemonPoller(context, "the demotion")
        .deadline(DEMOTION_TIME_MAX)
        .retry(
            () -> context.api().delete(target),
            failure -> failure instanceof DaemonErrorException e && e.isDemotionUnfinished());
  }
}
