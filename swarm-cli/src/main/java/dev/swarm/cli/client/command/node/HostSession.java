package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.LocalNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.setup.HostDisk;
import dev.swarm.core.install.setup.HostFacts;
import dev.swarm.core.install.setup.HostFacts.State;
import dev.swarm.core.install.setup.HostNetwork;
import dev.swarm.core.install.setup.SetupPlan.Step;
import dev.swarm.core.net.Subnet;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Talks to add-node.sh on one host. When the session ends, the script undoes an installation or a
 * revocable join that {@link #keep} has not confirmed. Not thread-safe.
 */
final class HostSession implements Closeable {
  private final CommandContext context;
  private final SshLogin login;
  private final SshSession session;
  private final HostInstaller installer;

  /**
   * Logs in and locks the host. Ssh may prompt the user, so open one session at a time.
   *
   * @param run the same for all sessions of a command, to detect a host that has two names
   */
  HostSession(CommandContext context, SshLogin login, UUID run) throws IOException {
    this.context = context;
    this.login = login;
    String name = nameOf(login);
    context.line("Checking " + name + " …");
    String script =
        HostInstaller.functions() + HostInstaller.script(HostSession.class, "add-node.sh");
    session = SshSession.open(name, login.target(), login.identity(), script);
    try {
      installer = HostInstaller.inspectHost(context, session);
      session.sendLine(run + " " + name);
      session.expectLine("locked");
    } catch (IOException e) {
      session.close();
      throw e;
    }
  }

  static String nameOf(SshLogin login) {
    return login.target().url().substring("ssh://".length());
  }

  String name() {
    return session.name();
  }

  SshLogin login() {
    return login;
  }

  HostFacts inspect() throws IOException {
    session.sendLine("inspect");
    String hostname = text("hostname");
    boolean hasApt = !text("apt").isEmpty();
    List<String> missing = list("missing", " ");
    List<HostDisk> disks =
        list("disks", ";").stream().flatMap(disk -> HostDisk.parse(disk).stream()).toList();
    var software =
        new HostFacts.Software(installer.platform(), installer.formats(), hasApt, missing, disks);
    var engine = new HostFacts.Engine(text("engine"), list("projects", " "));
    HostNetwork network = HostNetwork.parse(list("addresses", ";"), list("routes", ";"));
    String version = text("version");
    String answer = session.expectLine("daemon");
    JsonNode info = answer.startsWith("{") ? Json.parse(answer) : Json.object();
    LocalNode node = RecordJson.readResponse(LocalNode.class, info.path("Swarm"));
    return new HostFacts(
        name(),
        Printable.of(info.path("Name").asText(hostname)),
        software,
        engine,
        new HostFacts.Daemon(state(answer, node), version, node.nodeId()),
        network);
  }

  private static State state(String answer, LocalNode node) {
    return switch (node.localNodeState().isEmpty() ? answer : node.localNodeState()) {
      case "absent" -> State.ABSENT;
      case "remnants" -> State.REMNANTS;
      case "unused" -> State.UNUSED;
      case "stopped" -> State.STOPPED;
      case "inactive" -> State.INACTIVE;
      case "locked" -> State.LOCKED;
      default -> node.controlAvailable() ? State.MANAGER : State.MEMBER;
    };
  }

  private String text(String word) throws IOException {
    return Printable.of(session.expectLine(word));
  }

  private List<String> list(String word, String separator) throws IOException {
    return Stream.of(session.expectLine(word).split(separator))
        .filter(item -> !item.isBlank())
        .map(Printable::of)
        .toList();
  }

  /** Installs what the host lacks, checks the host, and leaves it with a daemon in no swarm. */
  void prepare(Step step, Archives archives, String swarmSettings) throws IOException {
    if (!step.packages().isEmpty()) {
      context.line("Installing " + String.join(", ", step.packages()) + " on " + name() + " …");
      session.sendLine("packages " + String.join(" ", step.packages()));
      session.expectLine("packages");
    }
    if (step.install().isPresent()) {
      session.sendLine("copy");
      installer.copy(archives.get(step.install().get()));
    }
    session.sendLine("examine");
    installer.examine(swarmSettings, _ -> true);
    if (step.startsDaemon()) {
      session.sendLine("daemon");
      installer.start();
    }
    session.sendLine("inactive");
    session.expectLine("inactive");
  }

  /** Throws if the host cannot connect to the manager. */
  void checkConnection(String swarmSettings) throws IOException {
    session.sendLine("examine");
    installer.examine(swarmSettings, check -> check.path("Name").asText().equals("managers"));
  }

  /** Creates a swarm, and returns the node's ID. */
  String init(String address, Subnet pool) throws IOException {
    session.sendLine("init " + address + " " + pool.prefix());
    return text("node");
  }

  /** Returns the new node's ID. {@code address} may be empty. */
  String join(String token, String manager, String address, boolean revocable) throws IOException {
    session.sendLine(
        String.join(" ", "join", revocable ? "revocable" : "final", token, manager, address));
    return text("node");
  }

  void keep() throws IOException {
    session.sendLine("keep");
    session.expectLine("kept");
  }

  /** Ends the script, and adds its summary of what it has undone to {@code failure}. */
  IOException abort(IOException failure) throws IOException {
    String undone = session.abort();
    return undone.isEmpty()
        ? failure
        : new IOException(Reason.of(failure) + " (" + undone + ")", failure);
  }

  @Override
  public void close() throws IOException {
    try (session) {
      var _ = session.abort();
    }
  }
}
