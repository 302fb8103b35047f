package dev.swarm.testkit;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clock and the only event loop of a test cluster. Time passes only while the loop is idle, so
 * every timer fires at its exact time, however slow the machine is. Time passes at real speed, or
 * from timer to timer during {@link #advance}. Thread-safe.
 *
 * <p>A day has over a million heartbeats and checks, so an advance skips idle time. If nothing has
 * happened for {@link #QUIET}, every shorter timer must be such a poll. The clock then skips to
 * that long before the next real deadline, and the polls start again. A longer poll must use {@link
 * #schedulePoll}, and an application's timers must use {@link #deadlines}.
 */
final class ClusterTime implements Clock, EventLoop {
  private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");

  /** Just above the longest polling interval, which is the idle control loop's. */
  private static final long QUIET = TimeUnit.SECONDS.toNanos(61);

  private static final long NEVER = Long.MAX_VALUE / 2;

  /** What an advance must know about the cluster. Called on the loop. */
  interface Cluster {
    /** Returns whether threads outside the loop are at work, so that the clock must wait. */
    boolean isBusy();

    /** Returns the earliest deadline for which no timer may be set yet. */
    Instant idleUntil();

    void timeSkipped();
  }

  private record Advance(long target, Cluster cluster, CompletableFuture<Void> done) {}

  private final class Timer implements Cancellable {
    private final long number = numbers++;
    private final long delay;
    private final boolean poll;
    private final Runnable task;
    private long at;

    private Timer(long delay, boolean poll, Runnable task) {
      this.delay = delay;
      this.poll = poll;
      this.task = task;
      at = now + delay;
    }

    @Override
    public void cancel() {
      synchronized (ClusterTime.this) {
        timers.remove(this);
      }
    }
  }

  private final Queue<Runnable> ready = new ArrayDeque<>();
  private final TreeSet<Timer> timers =
      new TreeSet<>(
          Comparator.<Timer>comparingLong(timer -> timer.at)
              .thenComparingLong(timer -> timer.number));
  private volatile long now;
  private volatile long activeAt;
  private long numbers;
  private @Nullable Advance advance;
  private boolean closed;

  @Override
  public Instant now() {
    return ORIGIN.plusNanos(now);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (!closed) {
      ready.add(task);
      notifyAll();
    }
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return add(delay, TimeUnit.NANOSECONDS.convert(delay) <= QUIET, task);
  }

  @Override
  public Cancellable schedulePoll(Duration delay, Runnable check) {
    return add(delay, true, check);
  }

  /** Returns a view of this loop whose timers are never postponed, however short they are. */
  EventLoop deadlines() {
    return new EventLoop() {
      @Override
      public void execute(Runnable task) {
        ClusterTime.this.execute(task);
      }

      @Override
      public Cancellable schedule(Duration delay, Runnable task) {
        return add(delay, false, task);
      }
    };
  }

  private synchronized Timer add(Duration delay, boolean poll, Runnable task) {
    Timer timer = new Timer(Math.clamp(TimeUnit.NANOSECONDS.convert(delay), 0, NEVER), poll, task);
    timers.add(timer);
    notifyAll();
    return timer;
  }

  /** Records that something other than a poll has happened. */
  void noteActivity() {
    activeAt = now;
  }

  /**
   * Completes when {@code span} has passed and the cluster is idle. Cancelling ends the advance.
   */
  synchronized CompletableFuture<Void> advance(Duration span, Cluster cluster) {
    long nanos = TimeUnit.NANOSECONDS.convert(span);
    if (nanos < 0 || nanos > NEVER - now) {
      throw new IllegalArgumentException(
          "cannot advance the clock by " + span + ": it only moves forward, up to about 140 years");
    }
    if (advance != null && !advance.done.isDone()) {
      throw new IllegalStateException("cannot advance the clock: another thread is advancing it");
    }
    advance = new Advance(now + nanos, cluster, new CompletableFuture<>());
    noteActivity();
    notifyAll();
    return advance.done;
  }

  /** Waits for the loop's next task; empty once the loop is closed and has run its ready tasks. */
  synchronized Optional<Runnable> take() throws InterruptedException {
    while (ready.isEmpty() && !closed) {
      long next = timers.isEmpty() ? NEVER : timers.first().at;
      Advance current = advance;
      if (next <= now) {
        Timer timer = timers.removeFirst();
        if (!timer.poll) {
          noteActivity();
        }
        return Optional.of(timer.task);
      } else if (current == null || current.done.isDone()) {
        long start = System.nanoTime();
        TimeUnit.NANOSECONDS.timedWait(this, next - now);
        if (advance == null || advance.done.isDone()) {
          now = Math.min(next, now + (System.nanoTime() - start));
        }
      } else if (current.cluster.isBusy()) {
        TimeUnit.MILLISECONDS.timedWait(this, 1);
      } else if (now >= current.target) {
        current.done.complete(null);
      } else if (now - activeAt > QUIET) {
        skipIdleTime(current);
      } else {
        now = Math.min(next, current.target);
      }
    }
    return Optional.ofNullable(ready.poll());
  }

  private void skipIdleTime(Advance current) {
    List<Timer> polls = new ArrayList<>();
    long deadline = current.target;
    for (Timer timer : timers) {
      if (timer.poll) {
        polls.add(timer);
      } else {
        deadline = Math.min(deadline, timer.at);
      }
    }
    Instant until =
        Collections.min(List.of(ORIGIN.plusNanos(deadline), current.cluster.idleUntil()));
    if (until.isAfter(now().plusNanos(QUIET))) {
      now = Duration.between(ORIGIN, until).toNanos() - QUIET;
      // The most frequent polls come first, so a heartbeat precedes the check for lost contact.
      // Each poll that was due runs again by the deadline.
      for (Timer poll : polls) {
        timers.remove(poll);
        poll.at = Math.max(poll.at, now + Math.min(poll.delay, QUIET));
        timers.add(poll);
      }
      current.cluster.timeSkipped();
    }
    noteActivity();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
