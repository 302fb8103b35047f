package dev.swarm.cli.e2e.fleet.agents;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The counters that all simulated agents update. Thread-safe. */
final class FleetCounters {
  final AtomicLong sessionsLost = new AtomicLong();
  final AtomicLong heartbeatsRepeated = new AtomicLong();
  final AtomicLong joinRetries = new AtomicLong();
  final AtomicLong statusesPending = new AtomicLong();
  final AtomicLong networkBytes = new AtomicLong();
  final AtomicLong endpointsKnown = new AtomicLong();
  private final Map<String, Long> running = new HashMap<>();
  private long tasksStarted;
  private long tasksStopped;

  synchronized void taskStarted(String revision) {
    tasksStarted++;
    running.merge(revision, 1L, Long::sum);
  }

  synchronized void taskStopped(String revision) {
    tasksStopped++;
    running.merge(revision, -1L, Long::sum);
  }

  synchronized FleetStatus status(int connected) {
    return new FleetStatus(
        connected,
        sessionsLost.get(),
        heartbeatsRepeated.get(),
        joinRetries.get(),
        Map.copyOf(running),
        tasksStarted,
        tasksStopped,
        statusesPending.get(),
        networkBytes.get(),
        endpointsKnown.get());
  }
}
