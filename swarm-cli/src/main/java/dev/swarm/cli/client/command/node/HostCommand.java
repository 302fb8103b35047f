package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.Sudo;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.core.base.text.Printable;
import dev.swarm.host.exec.Programs;
import docker.swarmkit.v1.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a shell command for a node, on its host over SSH or on this machine. The node's name and
 * labels reach the command only as environment variables, so no shell parses them.
 */
final class HostCommand {
  /** A line of output with which a command announces a reboot. */
  private static final String REBOOT_LINE = "swarm: reboot";

  private static final String STARTED_LINE = "swarm: started ";
  private static final List<String> VARIABLES =
      List.of(
          "SWARM_NODE_ID",
          "SWARM_NODE_HOSTNAME",
          "SWARM_NODE_ADDR",
          "SWARM_NODE_ROLE",
          "SWARM_NODE_LABELS");

  /**
   * Runs the command {@code $c}. A command can outlive its client, so a lock on the home directory
   * keeps a resumed run from starting a second copy. The trap keeps the lock until the command
   * ends.
   */
  private static final String RUN_LOCKED =
      """
      if command -v flock >/dev/null && [ -r "$HOME" ]; then exec 9<"$HOME"; \
      flock -n 9 || { echo "waiting for an earlier command to end"; flock 9; }; fi; \
      trap : HUP INT TERM; sh -c "$c" </dev/null 9<&-; exit $?\
      """;

  /**
   * Reads one line for each variable, and then the command, from standard input. The script is one
   * line without single quotes, which every login shell passes on unchanged.
   */
  static final String REMOTE_SCRIPT =
      """
      sh -c 'for v in %s; do IFS= read -r "$v"; export "$v"; done; c=$(cat); \
      echo "%s$(cat /proc/sys/kernel/random/boot_id 2>/dev/null) $(uname -n)"; \
      [ -n "$c" ] || exit 0; %s'\
      """
          .formatted(String.join(" ", VARIABLES), STARTED_LINE, RUN_LOCKED);

  /** The command that only tests the connection and identifies the host. */
  static final String PROBE = "";

  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * What is known about a command so far.
   *
   * @param started false if ssh did not get as far as the command
   * @param bootId the host's boot ID before the command; empty if unknown
   * @param hostname the remote host's name; empty if unknown
   * @param reboot whether the command announced a reboot
   */
  record Progress(boolean started, String bootId, String hostname, boolean reboot) {}

  record Result(Progress progress, int exitCode) {}

  private final Optional<SshOptions> ssh;
  private final Sudo sudo;
  private final Map<String, String> environment;

  /**
   * Creates a runner.
   *
   * @param ssh empty to run commands on this machine
   * @param sudo for remote commands
   * @param environment for local commands and stored logins, as it was before the launcher script
   *     changed it
   */
  HostCommand(Optional<SshOptions> ssh, Sudo sudo, Map<String, String> environment) {
    this.sudo = sudo;
    this.environment = environment;
    this.ssh = ssh;
  }

  boolean isRemote() {
    return ssh.isPresent();
  }

  /**
   * Runs {@code command} and waits until it exits.
   *
   * @param output receives each line of standard output and standard error
   * @param changes is called when the command has started remotely or announces a reboot
   * @throws IOException if no process can be started
   */
  Result run(Node node, String command, Consumer<String> output, Consumer<Progress> changes)
      throws IOException, InterruptedException {
    Process process = ssh.isPresent() ? remote(ssh.get(), node, command) : local(node, command);
    Progress[] progress = {new Progress(ssh.isEmpty(), "", "", false)};
    try {
      readLines(
          process,
          line -> {
            Progress before = progress[0];
            if (!before.started() && line.contains(STARTED_LINE)) {
              progress[0] =
                  started(line.substring(line.indexOf(STARTED_LINE) + STARTED_LINE.length()));
            } else if (before.started() && line.strip().equals(REBOOT_LINE)) {
              progress[0] = new Progress(true, before.bootId(), before.hostname(), true);
            } else {
              output.accept(line);
            }
            if (!progress[0].equals(before)) {
              changes.accept(progress[0]);
            }
          });
      return new Result(progress[0], process.waitFor());
    } finally {
      process.destroy();
    }
  }

  private static Progress started(String bootIdAndHostname) {
    String[] words = bootIdAndHostname.split(" ", 2);
    String bootId = words[0].matches("[\\w-]{1,64}") ? words[0] : "";
    return new Progress(true, bootId, words.length > 1 ? words[1] : "", false);
  }

  private Process local(Node node, String command) throws IOException {
    ProcessBuilder builder =
        Programs.builder("sh", "-c", "c=$1; " + RUN_LOCKED, "sh", command)
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().putAll(variables(node));
    Process process = builder.start();
    process.getOutputStream().close();
    return process;
  }

  private Process remote(SshOptions ssh, Node node, String command) throws IOException {
    SshLogin login = ssh.login(node, new ContextStore(environment).logins());
    List<String> words = login.target().command(login.identity(), sudo.wrap(REMOTE_SCRIPT));
    Process process;
    try {
      process = Programs.builder(words).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new IOException("cannot run ssh on this machine: install openssh-client", e);
    }
    try (OutputStream in = process.getOutputStream()) {
      in.write(input(node, command));
    } catch (IOException e) {
      // ssh has exited, and its output gives the reason.
    }
    return process;
  }

  static byte[] input(Node node, String command) {
    return (String.join("\n", variables(node).values()) + "\n" + command)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the values in the order of {@link #VARIABLES}, each without control characters. */
  private static Map<String, String> variables(Node node) {
    ObjectNode labels = Json.object();
    new TreeMap<>(node.getSpec().getAnnotations().getLabelsMap()).forEach(labels::put);
    List<String> values =
        List.of(
            Printable.of(node.getId()),
            Printable.of(node.getDescription().getHostname()),
            Printable.of(node.getStatus().getAddr()),
            node.getSpec().getDesiredRole().name().toLowerCase(Locale.ROOT),
            Json.text(labels));
    Map<String, String> variables = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      variables.put(VARIABLES.get(i), values.get(i));
    }
    return variables;
  }

  /** Polls, because a background child of the command may keep the pipe open indefinitely. */
  private static void readLines(Process process, Consumer<String> lines)
      throws IOException, InterruptedException {
    InputStream out = process.getInputStream();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    boolean exited = false;
    while (true) {
      byte[] bytes = out.readNBytes(out.available());
      for (byte each : bytes) {
        if (each != '\n' && each != '\r') {
          line.write(each);
        }
        if (each == '\n' || each == '\r' || line.size() >= LINE_BYTES_MAX) {
          emit(line, lines);
        }
      }
      if (exited) {
        emit(line, lines);
        return;
      }
      exited = process.waitFor(bytes.length == 0 ? POLL_INTERVAL : Duration.ZERO);
    }
  }

  private static void emit(ByteArrayOutputStream line, Consumer<String> lines) {
    if (line.size() > 0) {
      lines.accept(line.toString(StandardCharsets.UTF_8));
      line.reset();
    }
  }
}
