package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lines that tell how other machines join. */
public final class JoinHint {
  private JoinHint() {}

  /**
   * With the plain token.
   *
   * @param role {@code worker} or {@code manager}
   */
  static void print(Context context, String nodeId, String role) throws IOException {
    JsonNode tokens = context.swarm().path("JoinTokens");
    print(
        context, nodeId, role, tokens.path(role.equals("worker") ? "Worker" : "Manager").asText());
  }

  private static void print(Context context, String nodeId, String role, String token)
      throws IOException {
    JsonNode manager = context.node(nodeId).path("ManagerStatus");
    if (manager.isObject()) {
      context.print(
          "To add a "
              + role
              + " to this swarm, run the following command:\n\n    swarm join --token "
              + token
              + " "
              + manager.path("Addr").asText()
              + "\n\n");
    }
  }

  /** With a token of its own. */
  static void printOwn(Context context, String role, String token) throws IOException {
    print(context, context.nodeReference("self"), role, token);
  }

  /** Where machines can join: at every manager that is not known to be lost, this node's first. */
  public static List<String> managers(Context context) throws IOException {
    String self = context.info().path("Swarm").path("NodeID").asText();
    List<String> addresses = new ArrayList<>();
    for (JsonNode node : context.api().get(Target.of("nodes"))) {
      JsonNode manager = node.path("ManagerStatus");
      if (manager.isObject() && !manager.path("Reachability").asText().equals("unreachable")) {
        boolean own = node.path("ID").asText().equals(self);
        addresses.add(own ? 0 : addresses.size(), manager.path("Addr").asText());
      }
    }
    return addresses;
  }
}
