package dev.swarm.testkit;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/** One agent's view of the cluster's event loop. Pause and resume it on that loop. */
final class PausableLoop implements EventLoop {
  private final EventLoop loop;
  private final Queue<Runnable> held = new ArrayDeque<>();
  private boolean paused;

  PausableLoop(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> runOrHold(task));
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    Cancellable timer = loop.schedule(delay, () -> runOrHold(unlessCancelled));
    return () -> {
      cancelled.set(true);
      timer.cancel();
    };
  }

  private void runOrHold(Runnable task) {
    if (paused) {
      held.add(task);
    } else {
      task.run();
    }
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }
}
