package dev.swarm.cli.client.command.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.node.Archive;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.client.command.node.HostInstaller;
import dev.swarm.cli.client.command.node.SshOptions;
import dev.swarm.cli.client.command.node.SshSession;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.LocalNode;
import dev.swarm.cli.json.SwarmBodies.State;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.doctor.PortChecks;
import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterFacts.Phase;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.core.model.WireMarker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Talks to machine.sh on one machine of {@code swarm adopt --cluster}. Not thread-safe. */
final class MachineSession implements Closeable {
  /** Room for the installation and a Raft log. */
  private static final long FREE_KIB_MIN = 1 << 20;

  private final SshSession session;
  private final HostInstaller installer;
  private final long freeKib;
  private boolean installed;
  private boolean copied;
  private Optional<Archive> archive = Optional.empty();

  private MachineSession(CommandContext context, SshSession session, String daemon, String bin)
      throws IOException {
    this.session = session;
    try {
      session.sendLine(daemon + "\n" + bin);
      installer = HostInstaller.inspectHost(context, session);
      freeKib = session.expectNumber("free");
    } catch (IOException e) {
      session.close();
      throw e;
    }
  }

  static MachineSession local(CommandContext context) throws IOException {
    Path bin = Path.of(System.getProperty("swarm.home", "/usr"), "bin").toAbsolutePath();
    return new MachineSession(
        context,
        SshSession.local("this machine", script()),
        context.api().endpoint().toString(),
        bin.toString());
  }

  static MachineSession remote(CommandContext context, Machine machine, SshOptions ssh)
      throws IOException {
    SshSession session =
        SshSession.open(
            Printable.of(machine.name()), target(machine, ssh), ssh.identity(), script());
    return new MachineSession(context, session, Endpoint.DEFAULT, "/usr/local/bin");
  }

  static SshTarget target(Machine machine, SshOptions ssh) throws IOException {
    if (!machine.isSpare()) {
      return ssh.target(machine.hostname(), machine.address());
    }
    SshTarget url = SshTarget.parse(machine.address());
    return new SshTarget(
        url.user().isEmpty() ? ssh.user() : url.user(), url.host(), url.port().or(ssh::port));
  }

  private static String script() throws IOException {
    String job = HostInstaller.script(MachineSession.class, "switch.sh").replace("'", "'\\''");
    return HostInstaller.functions()
        + "switch='"
        + job
        + "'\n"
        + HostInstaller.script(MachineSession.class, "machine.sh");
  }

  /** Keeps other runs off this machine until the session ends. */
  void lock() throws IOException {
    session.sendLine("lock");
    session.expectLine("locked");
  }

  Host observe() throws IOException {
    session.sendLine("state");
    String engineText = session.expectLine("engine");
    Set<String> tasks = Set.copyOf(List.of(session.expectLine("tasks").split(" +")));
    List<AnonymousData> anonymous =
        Json.parse("[" + session.expectLine("anonymous") + "]")
            .valueStream()
            .map(MachineSession::anonymousData)
            .toList();
    String daemonText = session.expectLine("daemon");
    installed = !daemonText.isEmpty();
    JsonNode engine = engineText.isEmpty() ? Json.object() : Json.parse(engineText);
    LocalNode docker = RecordJson.readResponse(LocalNode.class, engine.path("Swarm"));
    Status status =
        RecordJson.readResponse(Status.class, installed ? Json.parse(daemonText) : Json.object());
    Phase phase = installed ? phase(status) : Phase.NONE;
    boolean member = installed && !status.nodeIs(State.INACTIVE);
    String nodeId = phase == Phase.NONE ? docker.nodeId() : status.source().nodeId();
    if (nodeId.isEmpty() && member) {
      session.sendLine("member");
      nodeId = session.expectLine("member");
    }
    return new Host(
        nodeId,
        engine(docker),
        engine.path("ServerVersion").asText(),
        phase,
        docker.isIn(State.LOCKED) || status.nodeIs(State.LOCKED),
        member,
        tasks,
        anonymous);
  }

  private static AnonymousData anonymousData(JsonNode json) {
    return new AnonymousData(
        json.path("Service").asText(),
        json.path("Container").asText(),
        json.path("Image").asText(),
        json.path("Running").asBoolean(),
        json.path("Volume").asText(),
        json.path("Target").asText());
  }

  private Phase phase(Status status) throws IOException {
    return Stream.of(Phase.values())
        .filter(phase -> phase.name().equalsIgnoreCase(status.phase()))
        .findFirst()
        .orElseThrow(
            () -> new IOException(session.name() + " reports the unknown phase " + status.phase()));
  }

  private static Engine engine(LocalNode docker) {
    if (docker.localNodeState().isEmpty()) {
      return Engine.STOPPED;
    }
    return docker.isIn(State.INACTIVE)
        ? Engine.INACTIVE
        : docker.controlAvailable() ? Engine.MANAGER : Engine.MEMBER;
  }

  /** Whether the last {@link #observe} found Swarm on the machine. */
  boolean isInstalled() {
    return installed;
  }

  /** Throws if no archive has the machine's platform and {@code version}. */
  void chooseArchive(Archives archives, String version) throws IOException {
    archive =
        Optional.of(archives.choose(session.name(), installer.platform(), installer.formats()));
    Optional<String> mismatch = archive.get().distribution().versionMismatch(List.of(version));
    if (mismatch.isPresent()) {
      throw new IOException(session.name() + ": " + mismatch.get());
    }
  }

  /**
   * Runs {@code swarm doctor}, and first copies the chosen archive. Without {@link #keep}, the copy
   * is deleted when the session ends.
   */
  void examine(String swarmSettings, boolean inDockerSwarm) throws IOException {
    if (freeKib < FREE_KIB_MIN) {
      throw new IOException(
          "%s: /opt or /var/lib has only %d MiB free: free 1 GiB"
              .formatted(session.name(), freeKib >> 10));
    }
    if (archive.isPresent()) {
      session.sendLine("copy");
      installer.copy(archive.get());
      copied = true;
    }
    session.sendLine("examine");
    installer.examine(swarmSettings, check -> !(inDockerSwarm && isAboutDockerSwarm(check)));
  }

  /** Docker's swarm mode uses the ports until its engine stops. */
  private static boolean isAboutDockerSwarm(JsonNode check) {
    return check.path("Name").asText().equals(PortChecks.CHECK)
        || WireMarker.ADOPTION_HINT.isIn(check.toString());
  }

  /** Completes the installation, if {@link #examine} has begun one. */
  void keep() throws IOException {
    if (copied) {
      session.sendLine("keep");
      installer.start();
      session.expectLine("kept");
      copied = false;
    }
  }

  /** Runs an operation of switch.sh, which continues even if this client ends. */
  void run(String operation, String unlockKey) throws IOException {
    if (!unlockKey.matches("\\p{Graph}*")) {
      throw new IOException("the unlock key contains invalid characters");
    }
    session.sendLine(operation + " " + unlockKey);
    session.expectLine("switched");
  }

  /** Waits until the script has undone an incomplete installation and released its lock. */
  @Override
  public void close() throws IOException {
    try (session) {
      var _ = session.abort();
    }
  }
}
