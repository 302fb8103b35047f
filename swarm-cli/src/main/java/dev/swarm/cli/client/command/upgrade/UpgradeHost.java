package dev.swarm.cli.client.command.upgrade;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.node.Archive;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.client.command.node.HostInstaller;
import dev.swarm.cli.client.command.node.SshSession;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.setup.Distribution.Format;
import dev.swarm.core.install.setup.HostPlatform;
import dev.swarm.core.install.upgrade.UpgradeNode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** The SSH session with one node's host. Each method sends one request to host.sh. */
final class UpgradeHost implements Closeable {
  private final SshSession session;
  private final HostPlatform platform;
  private final String nodeId;

  private UpgradeHost(SshSession session) throws IOException {
    this.session = session;
    platform =
        HostPlatform.parse(session.expectLine("machine"))
            .orElseThrow(() -> new IOException("cannot detect the platform of " + session.name()));
    session.expectLine("clock");
    nodeId = Printable.of(session.expectLine("node"));
  }

  /** Logs in, and waits for the end of a swap that an earlier client has started. */
  static UpgradeHost connect(SshLogin login) throws IOException {
    return of(
        SshSession.open(login.target().toString(), login.target(), login.identity(), script()));
  }

  static UpgradeHost local() throws IOException {
    return of(SshSession.local("this machine", script()));
  }

  private static UpgradeHost of(SshSession session) throws IOException {
    try {
      return new UpgradeHost(session);
    } catch (IOException e) {
      session.close();
      throw e;
    }
  }

  private static String script() throws IOException {
    return String.join(
        "\n",
        HostInstaller.functions(),
        HostInstaller.script(UpgradeHost.class, "installation.sh"),
        "swap='" + HostInstaller.script(UpgradeHost.class, "swap.sh").replace("'", "'\\''") + "'",
        HostInstaller.script(UpgradeHost.class, "host.sh"));
  }

  String nodeId() {
    return nodeId;
  }

  String name() {
    return session.name();
  }

  /** Takes the host over from any other client, and returns the archive that fits it. */
  Archive inspect(Archives archives) throws IOException {
    session.sendLine("inspect");
    Format format = session.expectLine("layout").equals("package") ? Format.DEB : Format.TAR;
    return archives.choose(session.name(), platform, Set.of(format));
  }

  /** Copies the archive unless the host has it. The host then unpacks it in the background. */
  void send(Archive archive, UpgradeNode node) throws IOException {
    session.sendLine(
        String.join(
            " ",
            "offer",
            archive.sha256().orElse("-"),
            archive.distribution().version(),
            node.version()));
    if (session.expectLine("wanted").equals("yes")) {
      archive.sendTo(session);
    }
    session.sendLine("stage");
  }

  /** Follows {@link #send}. Returns false if the daemon already runs the archive's build. */
  boolean awaitStaged(CommandContext context) throws IOException {
    if (session.expectLine("pending").equals("no")) {
      return false;
    }
    String edited = Printable.of(session.expectLine("edited"));
    if (!edited.isEmpty()) {
      context.warn(
          "WARNING: %s: edited units are kept, so compare them with the new version's: %s"
              .formatted(session.name(), edited));
    }
    return true;
  }

  /** Saves the installed version. */
  void prepare(UpgradeNode node, Duration timeout) throws IOException {
    session.sendLine(
        "prepare " + (node.isManager() ? "manager " : "worker ") + timeout.toSeconds());
    session.expectLine("prepared");
  }

  /** Whether the daemon that the swap started has exited, even if systemd has started another. */
  boolean hasExited() throws IOException {
    session.sendLine("check");
    return session.expectLine("exited").equals("yes");
  }

  /** Restarts the daemon with the staged version. The host undoes a failed swap by itself. */
  void swap(String unlockKey) throws IOException {
    session.sendLine("swap " + unlockKey);
    session.expectLine("done");
  }

  void revert(String unlockKey) throws IOException {
    session.sendLine("revert " + unlockKey);
    session.expectLine("done");
  }

  /** Deletes the saved and the staged version. */
  void clean() throws IOException {
    session.sendLine("clean");
    session.expectLine("cleaned");
  }

  @Override
  public void close() throws IOException {
    session.close();
  }
}
