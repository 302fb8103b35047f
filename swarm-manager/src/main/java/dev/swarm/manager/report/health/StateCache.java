package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StateReport;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Shares one state report among the clients that poll, because it reads every task. Thread-safe.
 */
public final class StateCache {
  /** Problems also begin and end by time alone. */
  private static final Duration REUSED_FOR = Duration.ofSeconds(1);

  /** With this many tasks, a report is reused even after the cluster state has changed. */
  private static final int LARGE_TASKS = 2000;

  private static final Duration LARGE_REUSED_FOR = Duration.ofSeconds(2);

  private record Cached(StateReport report, WeakReference<Snapshot> state, long atNanos) {}

  private final BiFunction<Snapshot, Instant, StateReport> rules;
  private final Clock clock;
  private @Nullable Cached last;

  public StateCache(BiFunction<Snapshot, Instant, StateReport> rules, Clock clock) {
    this.rules = rules;
    this.clock = clock;
  }

  public synchronized StateReport of(Snapshot state) {
    if (last == null || !stillHolds(last, state)) {
      // The times in the state never move backwards, even if this manager's clock is behind.
      Instant now = clock.now().truncatedTo(ChronoUnit.MILLIS);
      StateReport report = rules.apply(state, now.isBefore(state.at()) ? state.at() : now);
      last = new Cached(report, new WeakReference<>(state), clock.nanoTime());
    }
    return last.report();
  }

  private boolean stillHolds(Cached cached, Snapshot state) {
    long age = clock.nanoTime() - cached.atNanos();
    return state.tasks().size() >= LARGE_TASKS
        ? age < LARGE_REUSED_FOR.toNanos()
        : cached.state().refersTo(state) && age < REUSED_FOR.toNanos();
  }
}
