package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListWithStates;
import dev.swarm.cli.client.render.StackTableFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Implements {@code swarm stack ls}. */
public final class StackLsCommand {
  private StackLsCommand() {}

  public static Command command() {
    return Command.of(
        "stack ls",
        "",
        0,
        0,
        "List stacks",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line")),
        StackLsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "label", StackNamespace.LABEL);
    RequestTarget target = CommandContext.filtered(RequestTarget.of("services"), filters);
    String format = parsedFlags.text("format");
    ListWithStates services = ListWithStates.read(commandContext, target, "Stacks", format);
    Map<String, Integer> stacks = new TreeMap<>();
    for (JsonNode service : services.objects()) {
      String name = Named.of(service).spec().labels().getOrDefault(StackNamespace.LABEL, "");
      stacks.merge(name, 1, Integer::sum);
    }
    commandContext.print(StackTableFormatter.render(stacks, services.states(), format));
    return 0;
  }
}
