package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Decides when committed changes are sent to agents. After a round that reached many nodes, the
 * next round waits in proportion to their number, so that one message covers several commits. A
 * round that reached few nodes causes no pause, and the first change after a quiet period is sent
 * immediately. Confined to the dispatcher's event loop.
 */
final class UpdatePacer {
  private static final Duration PER_ASSIGNMENT = Duration.ofNanos(100_000);
  private static final Duration ASSIGNMENTS_PAUSE_MAX = Duration.ofMillis(250);

  /** Longer than for assignments, because each node also acknowledges a network update. */
  private static final Duration PER_NETWORK_UPDATE = Duration.ofNanos(400_000);

  static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  /** Shorter pauses are skipped. */
  private static final Duration PAUSE_MIN = Duration.ofMillis(10);

  private final EventLoop events;
  private final Supplier<Round> send;
  private final Queue<Runnable> afterRound = new ArrayDeque<>();
  private boolean paused;
  private boolean due;

  /** The number of nodes that a round sent task assignments and network updates to. */
  record Round(int assignments, int networkUpdates) {
    Duration pause() {
      long forAssignments =
          Math.min(PER_ASSIGNMENT.toNanos() * assignments, ASSIGNMENTS_PAUSE_MAX.toNanos());
      long forNetworks = PER_NETWORK_UPDATE.toNanos() * networkUpdates;
      return Duration.ofNanos(Math.min(forAssignments + forNetworks, PAUSE_MAX.toNanos()));
    }
  }

  /**
   * @param send sends all changes that were committed since its last call
   */
  UpdatePacer(EventLoop events, Supplier<Round> send) {
    this.events = events;
    this.send = send;
  }

  /** Sends pending changes now, or when the pause after the last send ends. */
  void request() {
    due = paused;
    if (paused) {
      return;
    }
    Duration pause = send.get().pause();
    if (pause.compareTo(PAUSE_MIN) >= 0) {
      paused = true;
      events.schedule(pause, this::resume);
    }
    while (!afterRound.isEmpty()) {
      afterRound.remove().run();
    }
  }

  /** Runs {@code action} after all changes that are committed by now have been sent. */
  void afterNextRound(Runnable action) {
    afterRound.add(action);
    request();
  }

  private void resume() {
    paused = false;
    if (due) {
      request();
    }
  }
}
