package dev.swarm.cli.client.command.exec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.LocalTerminal;
import dev.swarm.cli.http.ExecFrame;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.http.UpgradedConnection;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Stty;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm exec}. */
public final class ExecCommand {
  /** Tells a failure of the swarm from the command's own exit code, as in {@code docker run}. */
  private static final int NOT_RUN = 125;

  private ExecCommand() {}

  public static Command command() {
    return Command.of(
            "exec",
            "SERVICE|TASK COMMAND [ARG...]",
            2,
            Command.ANY,
            "Run a command in a running task on any node",
            List.of(
                Flag.toggle("interactive", "Send standard input to the command").withLetter('i'),
                Flag.toggle("tty", "Give the command a pseudo-terminal").withLetter('t'),
                Flag.value("node", "NODE", "Use the service's task on this node").notEmpty()),
            ExecCommand::run)
        .withFlagsFirst();
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands) {
    List<String> command = command(operands);
    Optional<String> terminalSettings =
        flags.on("interactive") && flags.on("tty") ? Optional.of(settings()) : Optional.empty();
    try (UpgradedConnection connection =
        context
            .api()
            .upgrade(
                RequestTarget.of("swarm", "exec"),
                request(context, flags, operands.getFirst(), command),
                ExecFrame.PROTOCOL)) {
      return attach(context, flags, new ExecStreams(connection), terminalSettings);
    } catch (IOException e) {
      CommandContext.report(context.err(), e);
      return NOT_RUN;
    }
  }

  /** Returns the words after the target, without the separator that kubectl users type. */
  private static List<String> command(List<String> operands) {
    boolean separated = operands.get(1).equals("--");
    List<String> command = operands.subList(separated ? 2 : 1, operands.size());
    if (command.isEmpty()) {
      throw UsageError.flag("specify a command after --");
    }
    if (!separated && command.getFirst().startsWith("-")) {
      throw UsageError.flag(
          "flags such as " + command.getFirst() + " must come before the service or task");
    }
    return command;
  }

  private static String settings() {
    return LocalTerminal.settings()
        .orElseThrow(
            () -> UsageError.flag("standard input is not a terminal: use -i without -t in a pipe"));
  }

  private static ObjectNode request(
      CommandContext context, ParsedFlags flags, String target, List<String> command)
      throws IOException {
    Optional<String> node =
        flags.has("node")
            ? Optional.of(context.nodeReference(flags.text("node")))
            : Optional.empty();
    Optional<List<Long>> console = Optional.empty();
    if (flags.on("tty")) {
      Stty.Size size = Stty.size();
      console = Optional.of(List.of((long) size.rows(), (long) size.columns()));
    }
    return RecordJson.write(
        new SwarmBodies.Exec(
            Optional.of(target),
            flags.on("interactive"),
            flags.on("tty"),
            Optional.of(command),
            node,
            console));
  }

  private static int attach(
      CommandContext context,
      ParsedFlags flags,
      ExecStreams streams,
      Optional<String> terminalSettings)
      throws IOException {
    Runnable restore =
        terminalSettings.isPresent()
            ? LocalTerminal.enterRawMode(terminalSettings.get())
            : () -> {};
    try {
      if (flags.on("tty")) {
        streams.forwardResizes();
      }
      if (flags.on("interactive")) {
        streams.forwardInput(context.clientEnvironment().in());
      }
      return streams.copyOutput(context.out(), context.err());
    } finally {
      restore.run();
    }
  }
}
