package dev.swarm.worker.agent.session;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * An event loop decorator that catches exceptions from each {@code Runnable} and passes them to a
 * recovery handler. Otherwise a heartbeat or retry that throws would never be rescheduled, and the
 * node would stay disconnected.
 */
final class ExceptionCatchingLoop implements EventLoop {
  private final EventLoop loop;
  private final Consumer<RuntimeException> errorHandler;

  ExceptionCatchingLoop(EventLoop loop, Consumer<RuntimeException> errorHandler) {
    this.loop = loop;
    this.errorHandler = errorHandler;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(task));
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return loop.schedule(delay, () -> run(task));
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException failure) {
      errorHandler.accept(failure);
    }
  }
}
