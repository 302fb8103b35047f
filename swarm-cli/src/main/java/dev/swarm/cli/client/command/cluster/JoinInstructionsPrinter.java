package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.ApiViews;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the {@code swarm join} command to run on a new machine, and looks up manager addresses for
 * joining.
 */
public final class JoinInstructionsPrinter {
  private JoinInstructionsPrinter() {}

  /**
   * Prints a {@code swarm join} command with the address of the manager {@code nodeId} and the
   * swarm's worker or manager token.
   *
   * @param role {@code worker} or {@code manager}
   */
  public static void print(CommandContext commandContext, String nodeId, String role)
      throws IOException {
    print(commandContext, nodeId, role, token(commandContext, role));
  }

  static String token(CommandContext commandContext, String role) throws IOException {
    ApiViews.SwarmView.Tokens tokens = commandContext.swarmView().joinTokens();
    String token = role.equals("worker") ? tokens.worker() : tokens.manager();
    if (token.isEmpty()) {
      throw new IOException("showing the " + role + " join token requires the admin role");
    }
    return token;
  }

  private static void print(CommandContext commandContext, String nodeId, String role, String token)
      throws IOException {
    Node node = ApiObjects.node(commandContext, nodeId);
    if (node.hasManagerStatus()) {
      commandContext.print(
          "To add a "
              + role
              + " to this swarm, run the following command:\n\n    swarm join --token "
              + token
              + " "
              + node.getManagerStatus().getAddr()
              + "\n\n");
    }
  }

  /** Prints the join command with the given token and this node's address. */
  static void printWithToken(CommandContext commandContext, String role, String token)
      throws IOException {
    print(commandContext, commandContext.nodeReference("self"), role, token);
  }

  /**
   * Returns the addresses of the managers that are not marked unreachable, with this node first.
   */
  public static List<String> managers(CommandContext commandContext) throws IOException {
    String self = commandContext.localNode().nodeId();
    List<String> addresses = new ArrayList<>();
    for (Node node : ApiObjects.nodes(commandContext)) {
      ManagerStatus manager = node.getManagerStatus();
      if (node.hasManagerStatus() && manager.getReachability() != Reachability.UNREACHABLE) {
        boolean own = node.getId().equals(self);
        addresses.add(own ? 0 : addresses.size(), manager.getAddr());
      }
    }
    return addresses;
  }
}
