package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tracks the services whose tasks a command is still waiting for, so that Ctrl-C can list them.
 * Thread-safe, because a shutdown hook reads it.
 */
final class UnconvergedServiceTracker {
  private final List<WatchedService> open;

  UnconvergedServiceTracker(List<WatchedService> services) {
    open = new CopyOnWriteArrayList<>(services);
  }

  void ended(WatchedService service) {
    open.remove(service);
  }

  /**
   * Returns the Ctrl-C message, which says that each unfinished service continues in the
   * background.
   */
  String interruptMessage() {
    StringBuilder text = new StringBuilder("\n");
    for (WatchedService service : open) {
      text.append("Service ")
          .append(service.name())
          .append(" continues in the background; run 'swarm service ps ")
          .append(service.name())
          .append("' to check its progress.\n");
    }
    return text.toString();
  }
}
