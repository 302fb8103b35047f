package dev.swarm.core.sim;

import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * A simulated clock and event loop (discrete-event simulation). Time advances only on request, and
 * events run in order of due time, then of submission. Not thread-safe.
 */
@PublicApi
public final class VirtualTime implements Clock, EventLoop {
  private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");
  private static final long NEVER = Long.MAX_VALUE / 2;

  /** The most events that one call runs before it fails as an endless loop. */
  private static final int EVENTS_MAX = 1_000_000;

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final Instant origin;
  private long nowNanos;
  private long numbers;

  private static final class Event implements Comparable<Event>, Cancellable {
    private final long atNanos;
    private final long number;
    private final Runnable task;
    private boolean cancelled;

    private Event(long atNanos, long number, Runnable task) {
      this.atNanos = atNanos;
      this.number = number;
      this.task = task;
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Event other) {
      return atNanos != other.atNanos
          ? Long.compare(atNanos, other.atNanos)
          : Long.compare(number, other.number);
    }
  }

  public VirtualTime() {
    this(ORIGIN);
  }

  /** Creates a clock that starts at {@code origin}, with {@link #nanoTime} 0. */
  public VirtualTime(Instant origin) {
    this.origin = origin;
  }

  @Override
  public Instant now() {
    return origin.plusNanos(nowNanos);
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  /** Returns the elapsed virtual milliseconds. */
  public long millis() {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }

  @Override
  public void execute(Runnable task) {
    at(nowNanos, task);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return add(nowNanos + Math.clamp(TimeUnit.NANOSECONDS.convert(delay), 0, NEVER), task);
  }

  /** Like {@link #schedule}, for a task that is never cancelled. */
  public void after(Duration delay, Runnable task) {
    var _ = schedule(delay, task);
  }

  /**
   * Runs {@code task} when {@link #nanoTime} reaches {@code atNanos}, or soon if it already has.
   */
  public void at(long atNanos, Runnable task) {
    var _ = add(atNanos, task);
  }

  private Event add(long atNanos, Runnable task) {
    Event event = new Event(Math.max(atNanos, nowNanos), numbers++, task);
    queue.add(event);
    return event;
  }

  /**
   * Runs the next event if it is due by {@code untilNanos}. Otherwise advances the clock to that
   * time and returns false.
   */
  public boolean step(long untilNanos) {
    Event next = queue.peek();
    if (next == null || next.atNanos > untilNanos) {
      nowNanos = Math.max(nowNanos, untilNanos);
      return false;
    }
    queue.remove();
    nowNanos = Math.max(nowNanos, next.atNanos);
    if (!next.cancelled) {
      next.task.run();
    }
    return true;
  }

  /** Advances time and runs all events that become due. */
  public void pass(Duration span) {
    long until = nowNanos + span.toNanos();
    for (int ran = 0; step(until); ran++) {
      if (ran >= EVENTS_MAX) {
        throw new IllegalStateException(
            "cannot advance the simulated clock: too many events ran; a timer may be"
                + " rescheduling itself endlessly");
      }
    }
  }

  /** Advances time and runs the events that become due. */
  public void passMillis(long millis) {
    pass(Duration.ofMillis(millis));
  }

  /** Runs the events that are due now. */
  public void run() {
    pass(Duration.ZERO);
  }

  /** Advances time without running events, like a paused process. Due events run late. */
  public void pause(Duration span) {
    nowNanos += span.toNanos();
  }
}
