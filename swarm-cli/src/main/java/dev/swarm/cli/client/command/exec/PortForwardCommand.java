package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ExecBodies;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.host.net.PortForwarder;
import dev.swarm.host.net.Tunnel;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Implements {@code swarm port-forward}. Each connection is an exec session of its own. */
public final class PortForwardCommand {
  private static final Pattern PORTS = Pattern.compile("(?:(\\d{0,5}):)?(\\d{1,5})");
  private static final int PORT_MAX = 65_535;

  private PortForwardCommand() {}

  /** The operand {@code [LOCAL:]PORT}. A local port of 0 stands for any free port. */
  record Ports(int local, int remote) {
    static Ports parse(String text) {
      Matcher match = PORTS.matcher(text);
      if (match.matches()) {
        int remote = Integer.parseInt(match.group(2));
        int local = match.group(1) == null ? remote : Integer.parseInt("0" + match.group(1));
        if (remote > 0 && remote <= PORT_MAX && local <= PORT_MAX) {
          return new Ports(local, remote);
        }
      }
      throw UsageError.flag(
          "invalid port '%s': write [LOCAL:]PORT with numbers from 1 to 65535, as in 15432:5432"
              .formatted(text));
    }
  }

  private record Destination(ApiClient api, String target, Optional<String> node, int port) {
    Tunnel open(boolean checkOnly) throws IOException {
      var body =
          new ExecBodies.PortForward(target, node, new ExecBodies.ForwardedPort(port, checkOnly));
      return new FrameTunnel(
          api.upgrade(
              RequestTarget.of("swarm", "exec"), RecordJson.write(body), ExecFrame.PROTOCOL));
    }
  }

  public static Command command() {
    return Command.of(
        "port-forward",
        "SERVICE|TASK [LOCAL:]PORT",
        2,
        2,
        "Forward a local port to a running task on any node",
        List.of(ExecCommand.NODE),
        PortForwardCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    Ports ports = Ports.parse(operands.get(1));
    context.require(ClusterFeature.TASK_ACCESS);
    Optional<String> node =
        flags.has("node")
            ? Optional.of(context.nodeReference(flags.text("node")))
            : Optional.empty();
    Destination destination =
        new Destination(context.api(), operands.getFirst(), node, ports.remote());
    try (Tunnel check = destination.open(true)) {
      check.receive(OutputStream.nullOutputStream());
    }
    try (PortForwarder forwarder =
        PortForwarder.listen(
            ports.local(),
            () -> destination.open(false),
            failure -> CommandContext.report(context.err(), failure))) {
      context.line(
          "Forwarding 127.0.0.1:%d to port %d of %s. Press Ctrl-C to stop."
              .formatted(forwarder.address().getPort(), ports.remote(), destination.target()));
      forwarder.await();
    }
    return 0;
  }
}
