package dev.swarm.cli.e2e.fleet.agents;

import java.time.Instant;
import java.util.concurrent.CountDownLatch;

/**
 * Records whether one agent is fully connected. The agent's event loop writes it, and any thread
 * may read it.
 */
final class SessionProgress {
  /** When the current session received its first assignments, or 0 if it has none. */
  private volatile long assignedMillis;

  private volatile long heartbeatMillis;
  private final CountDownLatch firstHeartbeat = new CountDownLatch(1);

  void assignmentsReceived() {
    if (assignedMillis == 0) {
      assignedMillis = System.currentTimeMillis();
    }
  }

  void heartbeatAcknowledged(Instant sentAt) {
    heartbeatMillis = sentAt.toEpochMilli();
    firstHeartbeat.countDown();
  }

  void awaitFirstHeartbeat() throws InterruptedException {
    firstHeartbeat.await();
  }

  void sessionEnded() {
    assignedMillis = 0;
  }

  /** Returns when the last acknowledged heartbeat was sent, in epoch milliseconds. */
  long heartbeatMillis() {
    return heartbeatMillis;
  }

  /** Returns whether the session began after the given time and has an acknowledged heartbeat. */
  boolean isConnectedSince(long epochMillis) {
    return assignedMillis > epochMillis && heartbeatMillis > epochMillis;
  }
}
