package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.cluster.JoinHint;
import dev.swarm.cli.client.command.cluster.JoinTokenCreate;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.flag.Words;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.render.DoctorPage;
import dev.swarm.cli.doctor.DaemonReport;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.doctor.ClockChecks;
import dev.swarm.core.doctor.Finding;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.port.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Implements {@code swarm node add}, which installs Swarm on a machine over SSH and joins it to the
 * swarm. The remote script undoes its changes if a step fails or the client disconnects.
 */
public final class NodeAdd {
  private static final String SCRIPT = "add-node.sh";
  private static final Duration TOKEN_LIFE = Duration.ofMinutes(30);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Context context;
  private final SshTarget target;

  /** The new node's ID; empty until it has joined. */
  private String id = "";

  private NodeAdd(Context context, SshTarget target) {
    this.context = context;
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
                .of("worker", "manager")),
        NodeAdd::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    SshTarget target;
    try {
      target = SshTarget.parse(operands.getFirst());
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict("'swarm node add' takes " + e.getMessage());
    }
    new NodeAdd(context, target).add(flags);
    return 0;
  }

  private void add(Flags flags) throws IOException {
    ObjectNode token = JoinTokenCreate.request("worker", TOKEN_LIFE.toNanos()).put("UsesMax", 1);
    JoinTokenCreate.putLabels(flags, token);
    String manager = JoinHint.managers(context).getFirst();
    String dataPathPort = context.swarm().path("DataPathPort").asText();
    String subnets =
        DaemonReport.overlaySubnets(context.api()).stream()
            .filter(Subnet::isIpv4)
            .map(Subnet::prefix)
            .collect(Collectors.joining(" "));
    context.line("Checking " + target + " …");
    try (SshSession there = SshSession.open(target, flags.text("identity"), script())) {
      there.tell(HostPort.manager(manager) + " " + dataPathPort + " " + subnets);
      try {
        install(there);
        join(there, token, flags.text("role").equals("manager"));
      } catch (IOException e) {
        // Let the script make the node leave first, if it still can.
        String undone = there.hangUp();
        if (!id.isEmpty()) {
          forget(Target.of("nodes", id).with("force", "1"));
        }
        throw undone.isEmpty() ? e : new IOException(Reason.of(e) + " (" + undone + ")", e);
      }
    }
  }

  private void install(SshSession there) throws IOException {
    Machine.of(there.answer("machine")).requireLike(Machine.current());
    Duration ahead =
        Duration.ofSeconds(
            Long.parseLong(there.answer("clock"))
                - context.surroundings().clock().instant().getEpochSecond());
    Finding clock = ClockChecks.offset(target.toString(), ahead);
    if (clock.status() == Finding.Status.FAILED) {
      throw new IOException(clock.text());
    }
    there.answer("checked");
    context.line("Copying Swarm to /opt/swarm on the machine …");
    there.tell("install");
    copy(there);
    there.answer("installed");
    requireFit(Json.parse(there.answer("examined")));
    there.tell("start");
    context.line(
        there.answer("started").equals("systemd")
            ? "Started the service swarm.service."
            : "Started 'swarm daemon'. The machine does not run systemd, so the daemon will not"
                + " start at boot.");
  }

  /**
   * Throws if the machine's {@code swarm doctor} report has failures; otherwise prints its
   * warnings.
   */
  private void requireFit(JsonNode report) throws IOException {
    List<String> failures = DoctorPage.lines(report, Finding.Status.FAILED);
    if (!failures.isEmpty()) {
      throw new IOException(target + ": " + String.join("; ", failures));
    }
    DoctorPage.lines(report, Finding.Status.WARNING)
        .forEach(line -> context.warn("WARNING: " + target + ": " + line));
  }

  /** Sends the client's own installation directory to the machine as a tar archive. */
  private void copy(SshSession there) throws IOException {
    Path home = home();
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
    try (InputStream script = NodeAdd.class.getResourceAsStream(SCRIPT)) {
      if (script == null) {
        throw new IllegalStateException("missing resource: " + SCRIPT);
      }
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void join(SshSession there, ObjectNode token, boolean manager) throws IOException {
    context.line("Joining …");
    JsonNode made = context.api().post(Target.of("swarm", "join-tokens"), token);
    try {
      there.tell(made.path("Token").asText());
      id = there.answer("joined");
      await("ready", node -> node.path("Status").path("State").asText().equals("ready"));
      if (manager) {
        promote();
      }
      there.tell("done");
    } finally {
      forget(Target.of("swarm", "join-tokens", made.path("ID").asText()));
    }
    String name = context.node(id).path("Description").path("Hostname").asText();
    context.line(
        "Node " + name + " (" + id + ") is ready" + (manager ? " and is a manager." : "."));
  }

  /** Promotes the node. This is the last step, because a manager cannot leave to undo the join. */
  private void promote() throws IOException {
    context.line("Promoting the node to manager …");
    try {
      NodeUpdate.change(context, id, context.node(id), spec -> spec.put("Role", "manager"));
      await(
          "a manager",
          node -> node.path("ManagerStatus").path("Reachability").asText().equals("reachable"));
    } catch (IOException e) {
      NodeUpdate.change(context, id, context.node(id), spec -> spec.put("Role", "worker"));
      await("a worker again", node -> node.path("ManagerStatus").isMissingNode());
      throw e;
    }
  }

  private void await(String what, Predicate<JsonNode> reached) throws IOException {
    long start = context.surroundings().sleeper().nanoTime();
    while (!reached.test(context.node(id))) {
      if (context.surroundings().sleeper().nanoTime() - start > PATIENCE.toNanos()) {
        throw new IOException(
            target
                + " joined the swarm, but was not "
                + what
                + " within "
                + PATIENCE.toSeconds()
                + " s");
      }
      try {
        context.surroundings().sleeper().rest(PAUSE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
  }

  private void forget(Target target) throws IOException {
    try {
      context.api().delete(target);
    } catch (DaemonRejection e) {
      context.warn(String.valueOf(e.getMessage()));
    }
  }

  /**
   * A machine's operating system and CPU architecture, which must match those of the copied build.
   */
  private record Machine(String system, String processor) {
    /** Parses the output of {@code uname}. */
    static Machine of(String text) throws IOException {
      String[] words = text.split(" ", 3);
      if (words.length < 3) {
        throw new IOException(
            "cannot detect the machine's platform: unexpected uname output " + Words.quoted(text));
      }
      return new Machine(words[0], words[1]);
    }

    static Machine current() {
      String processor = System.getProperty("os.arch", "");
      return new Machine(
          System.getProperty("os.name", ""), processor.equals("amd64") ? "x86_64" : processor);
    }

    void requireLike(Machine own) throws IOException {
      if (!system.equals(own.system) || !processor.equals(own.processor)) {
        throw new IOException(
            "the machine runs %s on %s, but this Swarm build is for %s on %s: install the matching build on the machine"
                .formatted(system, processor, own.system, own.processor));
      }
    }
  }
}
