package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.cluster.JoinTokenCreateCommand;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.http.SshTarget;
import dev.swarm.cli.json.ApiViews.NewJoinToken;
import dev.swarm.cli.json.SwarmBodies.CreatedJoinToken;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.port.Reason;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implements {@code swarm node add}, which runs a shell script over SSH to install Swarm on a
 * machine and join it to the swarm. If a step fails or the client disconnects, the script undoes
 * its changes, unless the machine is already a manager.
 */
public final class NodeAddCommand {
  private static final String SCRIPT = "add-node.sh";
  private static final Duration TOKEN_LIFE = Duration.ofMinutes(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final CommandContext commandContext;
  private final SshTarget target;

  /** The new node's ID; empty until it has joined. */
  private String id = "";

  private NodeAddCommand(CommandContext commandContext, SshTarget target) {
    this.commandContext = commandContext;
    this.target = target;
  }

  public static Command command() {
    return Command.of(
        "node add",
        "ssh://[USER@]HOST[:PORT]",
        1,
        1,
        "Install Swarm on a machine over SSH and join it to the swarm",
        List.of(
            Flag.value("identity", "file", "Private key file for SSH").notEmpty(),
            Flag.list("label", "list", "Label of the new node (\"key=value\")"),
            Flag.value(
                    "role",
                    "string",
                    "Role of the new node (\"worker\", \"manager\") (default \"worker\")")
                .withChoices("worker", "manager")),
        NodeAddCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    SshTarget target;
    try {
      target = SshTarget.parse(operands.getFirst());
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict("'swarm node add' takes " + e.getMessage());
    }
    new NodeAddCommand(commandContext, target).add(parsedFlags);
    return 0;
  }

  private void add(ParsedFlags parsedFlags) throws IOException {
    var labels = Optional.of(JoinTokenCreateCommand.labels(parsedFlags));
    var token = new NewJoinToken("worker", "active", TOKEN_LIFE, Optional.of(1L), labels);
    String swarm = HostInstaller.swarmSettings(commandContext);
    commandContext.line("Checking " + target + " …");
    String script = HostInstaller.script(NodeAddCommand.class, SCRIPT);
    try (SshSession session =
        SshSession.open(
            target.toString(),
            target,
            parsedFlags.text("identity"),
            HostInstaller.functions() + script)) {
      try {
        HostInstaller installer = HostInstaller.inspectHost(commandContext, session);
        installer.copy();
        installer.examine(swarm, _ -> true);
        installer.start();
        join(session, token, parsedFlags.text("role").equals("manager"));
      } catch (IOException e) {
        // Let the script make the node leave first, if it still can.
        String undone = session.abort();
        if (!id.isEmpty()) {
          deleteOrWarn(RequestTarget.of("nodes", id).with("force", "1"));
        }
        throw undone.isEmpty() ? e : new IOException(Reason.of(e) + " (" + undone + ")", e);
      }
    }
  }

  private void join(SshSession session, NewJoinToken token, boolean manager) throws IOException {
    commandContext.line("Joining …");
    CreatedJoinToken made = JoinTokenCreateCommand.create(commandContext, token);
    try {
      session.sendLine(made.token());
      id = session.expectLine("joined");
      await("ready", node -> node.getStatus().getState() == NodeStatus.State.READY);
      if (manager) {
        promote();
      }
      session.sendLine("done");
    } finally {
      deleteOrWarn(RequestTarget.of("swarm", "join-tokens", made.id()));
    }
    String name = ApiObjects.node(commandContext, id).getDescription().getHostname();
    commandContext.line(
        "Node " + name + " (" + id + ") is ready" + (manager ? " and is a manager." : "."));
  }

  /** Promotes the new node to manager. This is the last step, because it is hard to undo. */
  private void promote() throws IOException {
    commandContext.line("Promoting the node to manager …");
    try {
      NodeUpdateCommand.change(
          commandContext,
          id,
          commandContext.node(id),
          spec -> spec.setDesiredRole(NodeRole.MANAGER));
      await(
          "a manager", node -> node.getManagerStatus().getReachability() == Reachability.REACHABLE);
    } catch (IOException e) {
      NodeUpdateCommand.change(
          commandContext,
          id,
          commandContext.node(id),
          spec -> spec.setDesiredRole(NodeRole.WORKER));
      await("a worker again", node -> !node.hasManagerStatus());
      throw e;
    }
  }

  private void await(String what, Predicate<Node> reached) throws IOException {
    DaemonPoller poller = new DaemonPoller(commandContext, "the node to become " + what);
    if (!poller
        .deadline(TIMEOUT)
        .await(() -> reached.test(poller.retry(() -> ApiObjects.node(commandContext, id))))) {
      throw new IOException(
          "%s joined the swarm, but was not %s within %d s"
              .formatted(target, what, TIMEOUT.toSeconds()));
    }
  }

  private void deleteOrWarn(RequestTarget requestTarget) throws IOException {
    try {
      commandContext.api().delete(requestTarget);
    } catch (DaemonErrorException e) {
      commandContext.warn(String.valueOf(e.getMessage()));
    }
  }
}
