package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.service.Convergence.Watched;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tracks the services that a command still waits for. Thread-safe, because the Ctrl-C hook reads
 * it.
 */
final class OpenWaits {
  private final List<Watched> open;

  OpenWaits(List<Watched> services) {
    open = new CopyOnWriteArrayList<>(services);
  }

  void ended(Watched service) {
    open.remove(service);
  }

  /** Returns the message to print if the user interrupts the wait. */
  String goesOn() {
    StringBuilder text = new StringBuilder("\n");
    for (Watched service : open) {
      text.append("Service ")
          .append(service.name())
          .append(" continues in the background; run 'swarm service ps ")
          .append(service.name())
          .append("' to check its progress.\n");
    }
    return text.toString();
  }
}
