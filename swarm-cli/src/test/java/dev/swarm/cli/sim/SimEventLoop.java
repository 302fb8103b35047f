package dev.swarm.cli.sim;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A simulated thread: it runs tasks in order with a small random delay, and drops them once its
 * process is dead. It can be stalled, like a thread on an overloaded machine.
 */
final class SimEventLoop implements EventLoop {
  private static final long JITTER_NANOS_MAX = 200_000;

  private final Simulation simulation;
  private final SimRandom simRandom;
  private long lastNanos;
  private final Deque<Runnable> held = new ArrayDeque<>(); // tasks that wait for a stall to end
  private long stalledUntilNanos;
  private boolean dead;
  private int timers;

  SimEventLoop(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  @Override
  public void execute(Runnable task) {
    long now = simulation.time().nanoTime();
    lastNanos = Math.max(lastNanos, now + simRandom.below(JITTER_NANOS_MAX));
    simulation.time().at(lastNanos, () -> run(task));
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    if (delay.isZero() || delay.isNegative()) {
      boolean[] cancelled = new boolean[1];
      execute(() -> {
        if (!cancelled[0]) {
          task.run();
        }
      });
      return () -> cancelled[0] = true;
    }
    Timer timer = new Timer(task);
    timers++;
    simulation.time().after(delay, () -> run(timer));
    return timer;
  }

  private final class Timer implements Runnable, Cancellable {
    private final Runnable task;
    private boolean over;

    private Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!over) {
        cancel();
        task.run();
      }
    }

    @Override
    public void cancel() {
      timers -= over ? 0 : 1;
      over = true;
    }
  }

  int timers() {
    return dead ? 0 : timers;
  }

  private void run(Runnable task) {
    if (stalledUntilNanos > simulation.time().nanoTime()) {
      if (held.isEmpty()) {
        simulation.time().at(stalledUntilNanos, this::resume);
      }
      held.add(task);
      return;
    }
    // Held tasks run first, even if the stall ends at this exact time.
    runHeld();
    runNow(task);
  }

  private void resume() {
    if (stalledUntilNanos > simulation.time().nanoTime()) {
      simulation.time().at(stalledUntilNanos, this::resume); // the stall was extended
      return;
    }
    runHeld();
  }

  private void runHeld() {
    while (!held.isEmpty()) {
      runNow(held.remove());
    }
  }

  private void runNow(Runnable task) {
    if (dead) {
      return;
    }
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      simulation.reportException(fault);
    }
  }

  void stall(Duration length) {
    stalledUntilNanos =
        Math.max(stalledUntilNanos, simulation.time().nanoTime() + length.toNanos());
  }

  void kill() {
    dead = true;
  }
}
