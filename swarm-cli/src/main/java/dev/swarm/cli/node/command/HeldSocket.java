package dev.swarm.cli.node.command;

import dev.swarm.core.port.Reason;
import dev.swarm.worker.runtime.EnginePlugin;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The socket on which the engine finds its network driver, where the service manager holds it. An
 * engine may be waiting there, so it is answered before anything can go wrong, and also by a daemon
 * that cannot run.
 */
final class HeldSocket {
  private static final Duration STAND_IN = Duration.ofSeconds(30);

  private HeldSocket() {}

  /** Answers on the socket, if this process got one. */
  static Optional<EnginePlugin> serve() {
    try {
      return EnginePlugin.handedIn();
    } catch (IOException e) {
      DaemonCommand.say(
          "cannot accept Docker Engine's network plugin requests on the socket passed as standard"
              + " input: "
              + Reason.of(e));
      return Optional.empty();
    }
  }

  /**
   * Goes on answering the engine for a while in the place of a daemon that cannot run. Then the
   * service manager tries again, with the options of that time.
   */
  static void standIn(EnginePlugin plugin) {
    DaemonCommand.say(
        "the swarm daemon cannot start; it keeps answering Docker Engine's network plugin requests for another %d s, then exits"
            .formatted(STAND_IN.toSeconds()));
    plugin.plugin().disconnect("the swarm daemon on this node cannot start; see the daemon log");
    try {
      Thread.sleep(STAND_IN);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
