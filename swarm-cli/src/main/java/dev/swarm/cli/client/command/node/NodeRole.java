package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm node promote} and {@code swarm node demote}. */
public final class NodeRole {
  private NodeRole() {}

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
        (context, flags, operands) -> {
          for (String reference : thisNodeLast(context, operands)) {
            change(context, reference, role, done);
          }
          return 0;
        });
  }

  /** Moves the local node to the end, because after its demotion it cannot update other nodes. */
  private static List<String> thisNodeLast(Context context, List<String> operands)
      throws IOException {
    if (operands.size() == 1) {
      return operands;
    }
    String own = context.nodeReference("self");
    List<String> ordered = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (String reference : operands) {
      boolean isOwn =
          context.node(context.nodeReference(reference)).path("ID").asText().equals(own);
      (isOwn ? last : ordered).add(reference);
    }
    ordered.addAll(last);
    return ordered;
  }

  private static void change(Context context, String reference, String role, String done)
      throws IOException {
    String id = context.nodeReference(reference);
    JsonNode node = context.node(id);
    if (node.path("Spec").path("Role").asText().equals(role)) {
      context.line("Node " + reference + " is already a " + role + ".");
      return;
    }
    NodeUpdate.change(context, id, node, spec -> spec.put("Role", role));
    boolean manager = role.equals("manager");
    context.line(
        manager
            ? "Node " + reference + " " + done + " in the swarm."
            : "Manager " + reference + " " + done + ".");
  }
}
