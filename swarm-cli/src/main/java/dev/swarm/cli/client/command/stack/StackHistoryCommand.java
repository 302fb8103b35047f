package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.StackHistoryFormatter;
import dev.swarm.cli.json.ApiViews.Numbered;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Implements {@code swarm stack history}. */
public final class StackHistoryCommand {
  private StackHistoryCommand() {}

  public static Command command() {
    return Command.of(
        "stack history",
        "STACK [REVISION]",
        1,
        2,
        "List a stack's revisions, or the services of one revision",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line")),
        StackHistoryCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stack = StackResourceFetcher.named(operands.getFirst());
    OptionalLong wanted = StackRollbackCommand.revision(operands);
    String format = parsedFlags.text("format");
    JsonNode revisions =
        StackRequests.ifFound(() ->
                commandContext
                    .api()
                    .get(new StackRequests(commandContext, stack.name()).revisions()))
            .orElseThrow(() ->
                new IOException(
                    "this swarm keeps no stack revisions: its managers run Docker Engine's swarm"
                        + " mode"));
    if (revisions.isEmpty()) {
      throw new IOException(
          "stack " + stack.name() + " has no revisions: 'swarm stack deploy' records them");
    }
    if (wanted.isEmpty()) {
      commandContext.print(
          StackHistoryFormatter.revisions(
              revisions, format, commandContext.clientEnvironment().clock().instant()));
      return 0;
    }
    for (JsonNode revision : revisions) {
      if (RecordJson.readResponse(Numbered.class, revision).revision() == wanted.getAsLong()) {
        commandContext.print(StackHistoryFormatter.services(revision, format));
        return 0;
      }
    }
    throw new IOException(
        "stack %1$s has no revision %2$d: see 'swarm stack history %1$s'"
            .formatted(stack.name(), wanted.getAsLong()));
  }
}
