package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.NodeJsonMappings;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm node promote} and {@code swarm node demote}. */
public final class NodeRoleCommands {
  private NodeRoleCommands() {}

  public static Command promote() {
    return command(
        "promote", "Promote one or more workers to managers", "manager", "promoted to a manager");
  }

  public static Command demote() {
    return command(
        "demote", "Demote one or more managers to workers", "worker", "demoted in the swarm");
  }

  private static Command command(String verb, String summary, String role, String done) {
    return Command.of(
        "node " + verb,
        "NODE [NODE...]",
        1,
        Command.ANY,
        summary,
        List.of(),
        (commandContext, parsedFlags, operands) -> {
          for (String reference : thisNodeLast(commandContext, operands)) {
            change(commandContext, reference, role, done);
          }
          return 0;
        });
  }

  /** Moves the local node to the end, because after its demotion it cannot update other nodes. */
  private static List<String> thisNodeLast(CommandContext commandContext, List<String> operands)
      throws IOException {
    if (operands.size() == 1) {
      return operands;
    }
    String own = commandContext.nodeReference("self");
    List<String> ordered = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (String reference : operands) {
      boolean isOwn =
          ApiObjects.node(commandContext, commandContext.nodeReference(reference))
              .getId()
              .equals(own);
      (isOwn ? last : ordered).add(reference);
    }
    ordered.addAll(last);
    return ordered;
  }

  private static void change(
      CommandContext commandContext, String reference, String role, String done)
      throws IOException {
    String id = commandContext.nodeReference(reference);
    JsonNode node = commandContext.node(id);
    boolean manager = role.equals("manager");
    NodeRole wanted = manager ? NodeRole.MANAGER : NodeRole.WORKER;
    if (NodeJsonMappings.NODE.readResponse(Node.class, node).getSpec().getDesiredRole() == wanted) {
      commandContext.line("Node " + reference + " is already a " + role + ".");
      return;
    }
    NodeUpdateCommand.change(commandContext, id, node, spec -> spec.setDesiredRole(wanted));
    commandContext.line(
        manager
            ? "Node " + reference + " " + done + " in the swarm."
            : "Manager " + reference + " " + done + ".");
  }
}
