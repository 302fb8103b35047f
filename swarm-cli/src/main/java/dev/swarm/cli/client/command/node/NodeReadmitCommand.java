package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.cli.connection.Sudo;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.loop.adopt.ShellWords;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Implements {@code swarm node readmit}, which lets nodes rejoin after a restore or with expired
 * certificates.
 */
public final class NodeReadmitCommand {
  private final CommandContext context;
  private final ParsedFlags flags;
  private final Optional<SshOptions> ssh;

  private NodeReadmitCommand(CommandContext context, ParsedFlags flags) {
    this.context = context;
    this.flags = flags;
    ssh = flags.on("ssh") ? Optional.of(SshFlags.read(flags)) : Optional.empty();
  }

  public static Command command() {
    return Command.of(
        "node readmit",
        "[NODE...]",
        0,
        Command.ANY,
        "Let nodes rejoin after a restore, or after their certificates have expired",
        List.of(
            Flag.toggle("expired", "Readmit all workers whose certificates have expired"),
            SshFlags.IDENTITY,
            Flag.toggle("quiet", "Only display the token").withLetter('q'),
            Flag.toggle("ssh", "Run each node's command over SSH instead of printing it"),
            SshFlags.HOST,
            SshFlags.PORT,
            SshFlags.USER),
        (context, flags, operands) -> new NodeReadmitCommand(context, flags).run(operands));
  }

  private int run(List<String> operands) throws IOException {
    if (flags.on("expired") != operands.isEmpty()) {
      throw UsageError.conflict("'swarm node readmit' takes either a node or --expired");
    }
    if (flags.on("quiet") && (flags.on("expired") || ssh.isPresent())) {
      throw UsageError.conflict("--quiet cannot be combined with --expired or --ssh");
    }
    if (ssh.isEmpty() && SshFlags.hasAny(flags)) {
      throw UsageError.conflict("--identity and the --ssh-* flags need --ssh");
    }
    if (flags.on("quiet")) {
      for (String operand : operands) {
        context.line(token(context.nodeReference(operand)));
      }
      return 0;
    }
    List<Node> nodes = operands.isEmpty() ? expiredWorkers() : named(operands);
    if (nodes.isEmpty()) {
      context.line("No worker has an expired certificate.");
      return 0;
    }
    String manager =
        ApiObjects.node(context, context.nodeReference("self")).getManagerStatus().getAddr();
    int exitCode = 0;
    for (Node node : nodes) {
      try {
        readmit(node, manager);
      } catch (DaemonErrorException e) {
        // The remedy for a Docker Engine node is a docker command.
        CommandContext.report(context.err(), e.verbatim());
        exitCode = 1;
      } catch (IOException e) {
        context.warn(Printable.of("cannot readmit " + name(node) + ": " + Reason.of(e)));
        exitCode = 1;
      }
    }
    return exitCode;
  }

  private List<Node> named(List<String> operands) throws IOException {
    List<Node> nodes = new ArrayList<>();
    for (String operand : operands) {
      nodes.add(ApiObjects.node(context, context.nodeReference(operand)));
    }
    return nodes;
  }

  private List<Node> expiredWorkers() throws IOException {
    ApiViews.Health health =
        context.get(ApiViews.Health.class, RequestTarget.of("swarm", "health"));
    Set<String> expired = new HashSet<>();
    for (ApiViews.HealthNode node : health.nodes()) {
      if (node.needsReadmission()) {
        expired.add(node.id());
      } else if (node.certificateInvalid()) {
        context.warn(
            "Manager %s renews its own certificate when its daemon runs. If it cannot, run 'swarm node readmit %s'."
                .formatted(Printable.of(node.name()), node.id()));
      }
    }
    List<Node> workers = new ArrayList<>();
    for (Node node : ApiObjects.nodes(context)) {
      if (!expired.contains(node.getId())) {
        continue;
      }
      if (node.getSpec().getAnnotations().containsLabels(ReadmissionGate.LABEL)) {
        context.warn(
            "Skipping %s, which may have been removed after the restored backup. To readmit it, name it."
                .formatted(name(node)));
      } else {
        workers.add(node);
      }
    }
    return workers;
  }

  private void readmit(Node node, String manager) throws IOException {
    String token = token(node.getId());
    if (ssh.isEmpty() && token.isEmpty()) {
      context.print(
          """
          Readmitted %s. Unless it already uses this manager's address, run the following command on that node:

              swarm join --rejoin %s

          """
              .formatted(name(node), manager));
      return;
    }
    if (ssh.isEmpty()) {
      context.print(
          """
          To rejoin %s with its tasks, run the following command on that node within 15 minutes:

              swarm join --rejoin --token %s %s

          """
              .formatted(name(node), token, manager));
      return;
    }
    String tokenFlag = token.isEmpty() ? "" : "--token " + ShellWords.quote(token) + " ";
    String command = "swarm join --rejoin " + tokenFlag + ShellWords.quote(manager);
    try {
      HostCommand.Result result =
          new HostCommand(
                  ssh, Sudo.ifDenied(SshEndpoint.SOCKET), context.clientEnvironment().environment())
              .run(
                  node,
                  command,
                  line -> context.line(name(node) + ": " + Printable.of(line)),
                  _ -> {});
      if (result.exitCode() != 0) {
        throw new IOException(
            "%s failed with exit code %d; run 'swarm node readmit %s' to print the command"
                .formatted(
                    result.progress().started() ? "'swarm join'" : "ssh",
                    result.exitCode(),
                    node.getId()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private String token(String node) throws IOException {
    return context
        .api()
        .post(RequestTarget.of("nodes", node, "readmit"), null)
        .path("Token")
        .asText();
  }

  private static String name(Node node) {
    String hostname = node.getDescription().getHostname();
    return hostname.isEmpty() ? node.getId() : Printable.of(hostname);
  }
}
