package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.SwarmBodies.Init;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm init}, which creates a swarm. */
public final class InitCommand {
  private static final String OTHER_MANAGERS =
      """
      The lost managers are now workers of this swarm. If one comes back, run 'swarm leave --force' on it
      and join it again. Otherwise, a majority of them could keep running the old swarm alongside this one.
      If backups were enabled, they have stopped: run 'swarm health' for the remedy.\
      """;

  private InitCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(SwarmSpecFlags.cluster());
    flags.addAll(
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
            Flag.value(
                "data-path-port",
                "number",
                "UDP port for overlay network traffic (1024 to 49151) (default 4789)"),
            Flag.list(
                "default-addr-pool",
                "cidr",
                "Address pool for the subnets of overlay networks (\"10.20.0.0/16\")"),
            Flag.value(
                "default-addr-pool-mask-length",
                "number",
                "Prefix length of the subnets allocated from the address pool (default 24)"),
            Flag.toggle(
                "force-new-cluster",
                "Recover from a lost quorum by making this node the only manager"),
            Flag.value(
                "listen-addr",
                "address",
                "Address to listen on as a manager (<ip|interface>[:port]) (default"
                    + " 0.0.0.0:2377)")));
    return Command.of(
        "init",
        "",
        0,
        0,
        "Initialize a swarm with this node as its manager",
        flags,
        InitCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (parsedFlags.on("force-new-cluster")
        && SwarmSpecFlags.dataPathEncryption(parsedFlags).isPresent()) {
      throw UsageError.conflict(
          "--force-new-cluster keeps the swarm's --data-path-encryption: change it afterward with"
              + " 'swarm update'");
    }
    String nodeId = init(commandContext, request(parsedFlags));
    commandContext.print("Swarm initialized: current node (" + nodeId + ") is now a manager.\n\n");
    JoinInstructionsPrinter.print(commandContext, nodeId, "worker");
    commandContext.line(
        "To add a manager to this swarm, run 'swarm join-token manager' and follow the"
            + " instructions.");
    if (parsedFlags.on("autolock")) {
      UnlockKeyCommand.print(commandContext);
    }
    // On standard error: scripts parse standard output, which has the same form as Docker's.
    commandContext.warn(
        "\nTo use the docker CLI with this swarm, run:\n\n    export DOCKER_HOST="
            + commandContext.api().endpoint()
            + "\n");
    SwarmSpecFlags.warnIfHeartbeatTooShort(commandContext, parsedFlags);
    if (parsedFlags.on("force-new-cluster")) {
      commandContext.warn(commandContext.info()); // reports any lost data
      commandContext.warn(OTHER_MANAGERS);
    } else {
      NodeWarnings.printAll(commandContext);
    }
    return 0;
  }

  private static String init(CommandContext commandContext, Init request) throws IOException {
    try {
      return commandContext.post(RequestTarget.of("swarm", "init"), request).asText();
    } catch (DaemonErrorException e) {
      NodeWarnings.printAdoptionHint(commandContext);
      if (e.needsAdvertiseAddressHint()) {
        throw new DaemonErrorException(
            e.status(), e.getMessage() + " - specify one with --advertise-addr");
      }
      throw PendingJoinErrorRewriter.explained(commandContext, e);
    }
  }

  private static Init request(ParsedFlags parsedFlags) {
    return new Init(
        SwarmSpecFlags.listenAddress(parsedFlags),
        parsedFlags.text("advertise-addr"),
        parsedFlags.text("data-path-addr"),
        parsedFlags.value("data-path-port", NumberParser::uint).orElse(0L),
        parsedFlags.values("default-addr-pool", InitCommand::cidrs).stream()
            .flatMap(List::stream)
            .toList(),
        parsedFlags.on("force-new-cluster"),
        parsedFlags.on("autolock"),
        SwarmSpecFlags.availability(parsedFlags),
        parsedFlags.value("default-addr-pool-mask-length", NumberParser::uint).orElse(24L),
        Optional.of(SwarmSpecFlags.initialSpec(parsedFlags)));
  }

  private static List<String> cidrs(String text) {
    return Arrays.stream(text.split(",", -1)).map(pool -> cidr(pool.strip())).toList();
  }

  private static String cidr(String text) {
    if (!text.matches("[0-9a-fA-F.:]+/\\d{1,3}")) {
      throw new InvalidValueException("a subnet such as 10.20.0.0/16", text);
    }
    return text;
  }
}
