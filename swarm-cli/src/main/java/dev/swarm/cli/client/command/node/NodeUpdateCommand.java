package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node update}. */
public final class NodeUpdateCommand {
  private NodeUpdateCommand() {}

  public static Command command() {
    return Command.of(
        "node update",
        "NODE",
        1,
        1,
        "Update a node",
        List.of(
            Flag.value(
                    "availability",
                    "string",
                    "Availability of the node (\"active\", \"pause\", \"drain\")")
                .withChoices("active", "pause", "drain"),
            Flag.list("label-add", "list", "Add or update a node label (\"key=value\")"),
            Flag.list("label-rm", "list", "Remove a node label by its key"),
            Flag.value("role", "string", "Role of the node (\"worker\", \"manager\")")
                .withChoices("worker", "manager")),
        NodeUpdateCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = commandContext.nodeReference(operands.getFirst());
    change(
        commandContext, reference, commandContext.node(reference), spec -> edit(parsedFlags, spec));
    commandContext.line(operands.getFirst());
    return 0;
  }

  /**
   * Applies {@code edit} to a node that was already fetched, and retries after a version conflict.
   */
  static void change(
      CommandContext commandContext,
      String reference,
      JsonNode node,
      OptimisticSpecUpdater.Edit edit)
      throws IOException {
    new OptimisticSpecUpdater(
            "node " + reference,
            () -> commandContext.node(reference),
            edit,
            now -> send(commandContext, now))
        .run(commandContext, node, OptimisticSpecUpdater.ConflictPolicy.MERGE);
  }

  private static JsonNode send(CommandContext commandContext, JsonNode node) throws IOException {
    RequestTarget requestTarget =
        RequestTarget.of("nodes", node.path("ID").asText(), "update")
            .with("version", node.path("Version").path("Index").asText());
    return commandContext.api().post(requestTarget, node.path("Spec"));
  }

  private static void edit(ParsedFlags parsedFlags, ObjectNode spec) {
    if (parsedFlags.has("role")) {
      spec.put("Role", parsedFlags.text("role"));
    }
    if (parsedFlags.has("availability")) {
      spec.put("Availability", parsedFlags.text("availability"));
    }
    ObjectNode labels = JsonFieldEditor.child(spec, "Labels");
    TextSplitter.map(parsedFlags.all("label-add")).forEach(labels::put);
    for (String key : parsedFlags.all("label-rm")) {
      if (labels.remove(key) == null) {
        throw UsageError.conflict("--label-rm " + key + ": the node has no such label");
      }
    }
  }
}
