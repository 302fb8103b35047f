package dev.swarm.cli.client.command.adopt;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.render.AdoptionStatusFormatter;
import dev.swarm.cli.json.AdoptionBodies.Awaited;
import dev.swarm.cli.json.AdoptionBodies.Phase;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.State;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.base.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Polls an adoption while orchestration is paused, and prints the nodes as they reconnect. */
final class ReconnectionWatcher {
  private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(30);

  /** With more nodes, only their number is printed, in steps of a tenth. */
  private static final int NAMED_MAX = 50;

  private static final String AGAIN = "'swarm adopt' again to continue";

  private final CommandContext context;
  private final DaemonPoller poller;
  private final Sleeper sleeper;
  private final Set<String> shown = new HashSet<>();

  ReconnectionWatcher(CommandContext context) {
    this.context = context;
    this.poller = new DaemonPoller(context, "the nodes to reconnect");
    this.sleeper = context.clientEnvironment().sleeper();
  }

  /**
   * Returns the status once orchestration has resumed, or once only the local engine is awaited:
   * the user needs the terminal to start it.
   */
  Status await(Status first) throws IOException {
    if (!first.isIn(Phase.WAITING)) {
      return first;
    }
    Status status = first;
    long reminded = sleeper.nanoTime();
    try (var _ =
        InterruptHook.install(
            context.out(),
            () -> "\nThe daemon continues the adoption; see 'swarm adopt --status'.\n")) {
      while (true) {
        showReconnected(status.nodes());
        if (!status.isIn(Phase.WAITING)) {
          requireMember(status);
          return status;
        }
        requireRunning(status);
        String missing = AdoptionStatusFormatter.missing(status);
        // A manager that is still starting lists no nodes, and has no HoldEndsAt.
        if (status.holdEndsAt().isPresent() && missing.isEmpty() && status.awaitsEngine()) {
          return status;
        }
        if (!missing.isEmpty() && sleeper.nanoTime() - reminded >= REMINDER_INTERVAL.toNanos()) {
          context.line("Still waiting for " + missing);
          reminded = sleeper.nanoTime();
        }
        poller.pause();
        status = RecordJson.readResponse(Status.class, poller.get(AdoptionClient.ADOPT));
      }
    }
  }

  /** Another client may have reverted the adoption, or made the node leave. */
  private static void requireMember(Status status) throws IOException {
    if (!status.isIn(Phase.ADOPTED, Phase.FINISHING, Phase.FINISHED)) {
      throw new IOException("the adoption was abandoned; see 'swarm adopt --status'");
    }
  }

  private static void requireRunning(Status status) throws IOException {
    if (status.nodeIs(State.LOCKED)) {
      throw new IOException("this manager was restarted and is locked: run " + AGAIN);
    }
    if (status.nodeIs(State.ERROR)) {
      throw new IOException("this manager has failed: see the daemon log, then run " + AGAIN);
    }
  }

  private void showReconnected(List<Awaited> nodes) {
    int before = shown.size();
    for (Awaited node : nodes) {
      if (node.reconnected() && shown.add(node.id()) && nodes.size() <= NAMED_MAX) {
        context.line(
            "%s reconnected (%d/%d)"
                .formatted(Printable.of(node.name()), shown.size(), nodes.size()));
      }
    }
    if (nodes.size() > NAMED_MAX && shown.size() * 10 / nodes.size() > before * 10 / nodes.size()) {
      context.line("%d of %d nodes reconnected".formatted(shown.size(), nodes.size()));
    }
  }
}
