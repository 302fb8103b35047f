package dev.swarm.cli.e2e.fleet.agents;

import java.time.Instant;

/**
 * Records whether one agent is fully connected. The agent's event loop writes it, and any thread
 * may read it.
 */
final class SessionProgress {
  private volatile boolean assigned;
  private volatile long heartbeatMillis;

  void assignmentsReceived() {
    assigned = true;
  }

  void heartbeatAcknowledged(Instant sentAt) {
    heartbeatMillis = sentAt.toEpochMilli();
  }

  void sessionEnded() {
    assigned = false;
  }

  /** Returns when the last acknowledged heartbeat was sent, in epoch milliseconds. */
  long heartbeatMillis() {
    return heartbeatMillis;
  }

  /** Returns whether the session has its assignments and a heartbeat after the given time. */
  boolean isConnectedSince(long epochMillis) {
    return assigned && heartbeatMillis > epochMillis;
  }
}
