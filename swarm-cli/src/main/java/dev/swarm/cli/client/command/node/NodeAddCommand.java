package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.cluster.JoinInstructionsPrinter;
import dev.swarm.cli.client.command.cluster.JoinTokenCreateCommand;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.render.DoctorReportFormatter;
import dev.swarm.cli.doctor.DaemonSwarmStatus;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.http.SshTarget;
import dev.swarm.cli.json.ApiViews.NewJoinToken;
import dev.swarm.cli.json.SwarmBodies.CreatedJoinToken;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.doctor.ClockChecks;
import dev.swarm.core.doctor.Finding;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.TextSplitter;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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
    String manager = JoinInstructionsPrinter.managers(commandContext).getFirst();
    String dataPathPort = commandContext.swarmView().dataPathPort().map(String::valueOf).orElse("");
    String subnets =
        DaemonSwarmStatus.overlaySubnets(commandContext.api()).stream()
            .filter(Subnet::isIpv4)
            .map(Subnet::prefix)
            .collect(Collectors.joining(" "));
    Path home = home();
    commandContext.line("Checking " + target + " …");
    try (SshSession there = SshSession.open(target, parsedFlags.text("identity"), script())) {
      there.sendLine(HostPort.manager(manager) + " " + dataPathPort + " " + subnets);
      try {
        install(there, home);
        join(there, token, parsedFlags.text("role").equals("manager"));
      } catch (IOException e) {
        // Let the script make the node leave first, if it still can.
        String undone = there.abort();
        if (!id.isEmpty()) {
          deleteOrWarn(RequestTarget.of("nodes", id).with("force", "1"));
        }
        throw undone.isEmpty() ? e : new IOException(Reason.of(e) + " (" + undone + ")", e);
      }
    }
  }

  private void install(SshSession there, Path home) throws IOException {
    Platform.of(there.expectLine("machine")).requireLike(Platform.current());
    Duration ahead =
        Duration.ofSeconds(
            Long.parseLong(there.expectLine("clock"))
                - commandContext.clientEnvironment().clock().instant().getEpochSecond());
    Finding clock = ClockChecks.offset(target.toString(), ahead);
    if (clock.status() == Finding.Status.FAILED) {
      throw new IOException(clock.text());
    }
    there.expectLine("checked");
    commandContext.line("Copying Swarm to /opt/swarm on the machine …");
    there.sendLine("install");
    copy(there, home);
    there.expectLine("installed");
    requireChecksPassed(Json.parse(there.expectLine("examined")));
    there.sendLine("start");
    commandContext.line(
        there.expectLine("started").equals("systemd")
            ? "Started the service swarm.service."
            : "Started 'swarm daemon'. The machine does not run systemd, so the daemon will not"
                + " start at boot.");
  }

  /**
   * Throws if the machine's {@code swarm doctor} report has failures; otherwise prints its
   * warnings.
   */
  private void requireChecksPassed(JsonNode report) throws IOException {
    List<String> failures = DoctorReportFormatter.lines(report, Finding.Status.FAILED);
    if (!failures.isEmpty()) {
      throw new IOException(target + ": " + String.join("; ", failures));
    }
    DoctorReportFormatter.lines(report, Finding.Status.WARNING)
        .forEach(line -> commandContext.warn("WARNING: " + target + ": " + line));
  }

  /** Sends the client's own installation directory to the machine as a tar archive. */
  private static void copy(SshSession there, Path home) throws IOException {
    // The files compress poorly, so a higher gzip level would cost more time than it saves.
    String[] words = {
      "tar", "-c", "-I", "gzip -1", "-f", "-", "--owner=0", "--group=0", "-C", home.toString(), "."
    };
    Process tar = new ProcessBuilder(words).redirectError(Redirect.INHERIT).start();
    try (InputStream archive = tar.getInputStream()) {
      there.send(archive);
    } finally {
      tar.destroy();
    }
  }

  private static Path home() throws IOException {
    Path home = Path.of(System.getProperty("swarm.home", "")).toRealPath();
    if (!Files.isExecutable(home.resolve("bin/swarm")) || !Files.exists(home.resolve("systemd"))) {
      throw new IOException(
          "cannot copy Swarm: this client is not running from a complete installation; install the"
              + " package or the archive on this machine");
    }
    return home;
  }

  private static String script() throws IOException {
    try (InputStream script = NodeAddCommand.class.getResourceAsStream(SCRIPT)) {
      if (script == null) {
        throw new IllegalStateException("missing resource: " + SCRIPT);
      }
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void join(SshSession there, NewJoinToken token, boolean manager) throws IOException {
    commandContext.line("Joining …");
    CreatedJoinToken made = JoinTokenCreateCommand.create(commandContext, token);
    try {
      there.sendLine(made.token());
      id = there.expectLine("joined");
      await("ready", node -> node.getStatus().getState() == NodeStatus.State.READY);
      if (manager) {
        promote();
      }
      there.sendLine("done");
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
    Instant deadline = poller.now().plus(TIMEOUT);
    while (!reached.test(poller.retry(() -> ApiObjects.node(commandContext, id)))) {
      if (poller.now().isAfter(deadline)) {
        throw new IOException(
            "%s joined the swarm, but was not %s within %d s"
                .formatted(target, what, TIMEOUT.toSeconds()));
      }
      poller.pause();
    }
  }

  private void deleteOrWarn(RequestTarget requestTarget) throws IOException {
    try {
      commandContext.api().delete(requestTarget);
    } catch (DaemonErrorException e) {
      commandContext.warn(String.valueOf(e.getMessage()));
    }
  }

  /**
   * An operating system and CPU architecture. The new machine's must match the client's, whose
   * binaries it receives.
   */
  private record Platform(String system, String processor) {
    static Platform of(String text) throws IOException {
      String[] words = text.split(" ", 3);
      if (words.length < 3) {
        throw new IOException(
            "cannot detect the machine's platform: unexpected uname output "
                + TextSplitter.quoted(text));
      }
      return new Platform(words[0], words[1]);
    }

    static Platform current() {
      String processor = System.getProperty("os.arch", "");
      return new Platform(
          System.getProperty("os.name", ""), processor.equals("amd64") ? "x86_64" : processor);
    }

    void requireLike(Platform own) throws IOException {
      if (!system.equals(own.system) || !processor.equals(own.processor)) {
        throw new IOException(
            "the machine runs %s on %s, but this Swarm build is for %s on %s: install the matching build on the machine"
                .formatted(system, processor, own.system, own.processor));
      }
    }
  }
}
