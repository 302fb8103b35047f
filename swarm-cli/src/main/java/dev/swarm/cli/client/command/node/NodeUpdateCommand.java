package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.spec.FlagValueParsers;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.TextSplitter;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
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
                    "Availability of the node (\"active\", \"pause\", \"drain\"); a drain moves"
                        + " local volumes with their tasks")
                .withChoices("active", "pause", "drain"),
            Flag.list("label-add", "list", "Add or update a node label (\"key=value\")"),
            Flag.list("label-rm", "list", "Remove a node label by its key"),
            Flag.value("role", "string", "Role of the node (\"worker\", \"manager\")")
                .withChoices("worker", "manager"),
            DataPrompt.flag()),
        NodeUpdateCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = commandContext.nodeReference(operands.getFirst());
    DataPrompt prompt = DataPrompt.of(commandContext, parsedFlags);
    change(
        commandContext,
        reference,
        commandContext.node(reference),
        spec -> edit(parsedFlags, spec),
        now ->
            prompt.send(
                now.updateTarget("nodes"),
                target -> commandContext.api().post(target, now.spec())));
    commandContext.line(operands.getFirst());
    return 0;
  }

  /**
   * Applies {@code edit} to a node that was already fetched, and retries after a version conflict.
   */
  public static void change(
      CommandContext commandContext,
      String reference,
      JsonNode node,
      JsonSpecEditor.Edit<NodeSpec.Builder> edit)
      throws IOException {
    change(
        commandContext,
        reference,
        node,
        edit,
        now -> commandContext.api().post(now.updateTarget("nodes"), now.spec()));
  }

  private static void change(
      CommandContext commandContext,
      String reference,
      JsonNode node,
      JsonSpecEditor.Edit<NodeSpec.Builder> edit,
      OptimisticSpecUpdater.Sender sender)
      throws IOException {
    var result =
        new OptimisticSpecUpdater<>(
                "node " + reference,
                NodeJsonMappings.NODE_SPEC,
                () -> NodeSpec.newBuilder(),
                () -> commandContext.node(reference),
                edit,
                sender)
            .run(commandContext, node, OptimisticSpecUpdater.ConflictPolicy.MERGE);
    commandContext.warn(result.answer());
  }

  private static void edit(ParsedFlags flags, NodeSpec.Builder spec) {
    flags
        .value("role", text -> FlagValueParsers.choice("--role", text, NodeRole.WORKER))
        .ifPresent(spec::setDesiredRole);
    flags
        .value(
            "availability",
            text -> FlagValueParsers.choice("--availability", text, Availability.ACTIVE))
        .ifPresent(spec::setAvailability);
    Annotations.Builder labels =
        spec.getAnnotationsBuilder().putAllLabels(TextSplitter.map(flags.all("label-add")));
    for (String key : flags.all("label-rm")) {
      if (!labels.containsLabels(key)) {
        throw UsageError.conflict("--label-rm " + key + ": the node has no such label");
      }
      labels.removeLabels(key);
    }
  }
}
