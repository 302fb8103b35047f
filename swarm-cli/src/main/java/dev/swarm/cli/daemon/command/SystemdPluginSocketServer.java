package dev.swarm.cli.daemon.command;

import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves Docker Engine's network plugin requests on a socket inherited from systemd. Docker Engine
 * may already be blocked on that socket, so serving begins early in the daemon's start-up and
 * continues for 30 s if start-up fails.
 */
final class SystemdPluginSocketServer {
  private static final Duration SERVE_AFTER_FAILURE = Duration.ofSeconds(30);

  private SystemdPluginSocketServer() {}

  static Optional<EnginePlugin> serve() {
    try {
      return EnginePlugin.handedIn();
    } catch (IOException e) {
      DaemonCommand.printMessage(
          "cannot accept Docker Engine's network plugin requests on the socket passed as standard"
              + " input: "
              + Reason.of(e));
      return Optional.empty();
    }
  }

  /** Keeps answering Docker Engine's plugin requests for 30 s after the daemon fails to start. */
  static void serveAfterFailedStart(EnginePlugin plugin) {
    DaemonCommand.printMessage(
        "the swarm daemon cannot start; it keeps answering Docker Engine's network plugin requests for another %d s, then exits"
            .formatted(SERVE_AFTER_FAILURE.toSeconds()));
    plugin.plugin().disconnect("the swarm daemon on this node cannot start; see the daemon log");
    try {
      Thread.sleep(SERVE_AFTER_FAILURE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
