package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Fake clock and event loop that advance only when the test advances them. */
final class FakeClockEventLoop implements Clock, EventLoop {
  private record ScheduledTask(long atNanos, Runnable task) {}

  private final List<ScheduledTask> tasks = new ArrayList<>();
  private long nanos = Long.MAX_VALUE - 1_000_000_000; // nanoTime may overflow

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public synchronized long nanoTime() {
    return nanos;
  }

  @Override
  public void execute(Runnable task) {
    var _ = schedule(Duration.ZERO, task);
  }

  @Override
  public synchronized Cancellable schedule(Duration delay, Runnable task) {
    ScheduledTask scheduledTask = new ScheduledTask(nanos + Math.max(0, delay.toNanos()), task);
    tasks.add(scheduledTask);
    return () -> cancel(scheduledTask);
  }

  private synchronized void cancel(ScheduledTask scheduledTask) {
    tasks.remove(scheduledTask);
  }

  void run() {
    pass(Duration.ZERO);
  }

  void pass(Duration time) {
    long until = nanoTime() + time.toNanos();
    for (Optional<ScheduledTask> due = next(until); due.isPresent(); due = next(until)) {
      due.get().task().run();
    }
    synchronized (this) {
      nanos = until;
    }
  }

  /** Removes and returns the earliest due task; ties go to the first one scheduled. */
  private synchronized Optional<ScheduledTask> next(long until) {
    Optional<ScheduledTask> due =
        tasks.stream()
            .filter(one -> one.atNanos() - until <= 0)
            .min(Comparator.comparingLong(one -> one.atNanos() - until));
    due.ifPresent(one -> {
      tasks.remove(one);
      nanos = one.atNanos() - nanos > 0 ? one.atNanos() : nanos;
    });
    return due;
  }

  boolean isIdle() {
    return tasks.isEmpty();
  }
}
