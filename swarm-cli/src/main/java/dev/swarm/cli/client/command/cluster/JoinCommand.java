package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.SwarmBodies.Join;
import dev.swarm.cli.json.SwarmBodies.Rejoin;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm join}, which adds this node to a swarm. */
public final class JoinCommand {
  private JoinCommand() {}

  public static Command command() {
    return Command.of(
        "join",
        "HOST:PORT",
        1,
        1,
        "Join a swarm as a worker or manager, depending on the token",
        List.of(
            Flag.value(
                "advertise-addr",
                "string",
                "Address to advertise to other nodes (<ip|interface>[:port])"),
            Flag.value(
                    "availability",
                    "string",
                    "Availability of this node (\"active\", \"pause\", \"drain\") (default"
                        + " \"active\")")
                .withChoices("active", "pause", "drain"),
            Flag.value(
                "data-path-addr", "string", "Address or interface for overlay network traffic"),
            Flag.toggle(
                "rejoin",
                "Reconnect to this node's swarm at the given address, after a restore or with a"
                    + " token from 'swarm node readmit'"),
            Flag.value(
                "listen-addr",
                "address",
                "Address to listen on as a manager (<ip|interface>[:port]) (default 0.0.0.0:2377)"),
            Flag.value(
                "token", "string", "Join token, as printed by 'swarm join-token' on a manager")),
        JoinCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (parsedFlags.on("rejoin")) {
      return rejoin(commandContext, parsedFlags, operands);
    }
    Join request =
        new Join(
            SwarmSpecFlags.listenAddress(parsedFlags),
            parsedFlags.text("advertise-addr"),
            parsedFlags.text("data-path-addr"),
            operands,
            parsedFlags.text("token"),
            SwarmSpecFlags.availability(parsedFlags));
    if (commandContext.clientEnvironment().terminal()) {
      commandContext.warn("Joining the swarm at " + operands.getFirst() + " …");
    }
    try {
      commandContext.post(RequestTarget.of("swarm", "join"), request);
    } catch (DaemonErrorException e) {
      NodeWarnings.printAdoptionHint(commandContext);
      throw PendingJoinErrorRewriter.explained(commandContext, e);
    }
    boolean manager = commandContext.localNode().controlAvailable();
    commandContext.line("This node joined a swarm as a " + (manager ? "manager." : "worker."));
    NodeWarnings.printAll(commandContext);
    return 0;
  }

  private static int rejoin(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (parsedFlags.hasAny("advertise-addr", "availability", "data-path-addr", "listen-addr")) {
      throw UsageError.conflict(
          "--rejoin cannot be combined with any flag except --token: the node keeps its role and"
              + " settings");
    }
    Rejoin request = new Rejoin(parsedFlags.text("token"), operands);
    commandContext.post(RequestTarget.of("swarm", "rejoin"), request);
    commandContext.line("This node rejoined its swarm. Its tasks were not interrupted.");
    return 0;
  }
}
