package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.DockerCommandHintRewriter;
import dev.swarm.cli.json.SwarmBodies;
import java.io.IOException;

/**
 * Rewrites the daemon's "already part of a swarm" and join timeout errors if this node is in fact
 * still trying to join.
 */
final class PendingJoinErrorRewriter {
  private PendingJoinErrorRewriter() {}

  /**
   * Returns a "still joining" error if {@code e} is a join timeout or "already part of a swarm" and
   * this node's join is pending. Otherwise returns {@code e}.
   */
  static IOException explained(CommandContext commandContext, DaemonErrorException e)
      throws IOException {
    boolean timedOut = e.isJoinTimeout();
    if (!timedOut && !e.isAlreadyInSwarm()) {
      return e;
    }
    SwarmBodies.LocalNode node = commandContext.localNode();
    if (!node.isIn(SwarmBodies.State.PENDING)) {
      return e;
    }
    String error = DockerCommandHintRewriter.of(node.error());
    return new IOException(
        (timedOut
                ? "this node has not joined the swarm yet"
                : "this node is already joining a swarm")
            + (error.isEmpty() ? "" : " (" + error + ")")
            + (timedOut ? " and keeps trying in the background" : "")
            + ": run 'swarm info' to check progress, or 'swarm leave' to cancel. Another join"
            + " replaces this one",
        e);
  }
}
