package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Limits concurrent network calls, because each takes a thread. Runs on the event loop. */
final class CallQueue {
  private static final int RUNNING_MAX = 32;

  private final EventLoop events;
  private final Queue<Supplier<CompletionStage<?>>> waiting = new ArrayDeque<>();
  private int running;

  CallQueue(EventLoop events) {
    this.events = events;
  }

  void add(Supplier<CompletionStage<?>> call) {
    waiting.add(call);
    startNext();
  }

  private void startNext() {
    if (running < RUNNING_MAX && !waiting.isEmpty()) {
      running++;
      waiting.remove().get().whenComplete((result, failure) -> events.execute(this::ended));
    }
  }

  private void ended() {
    running--;
    startNext();
  }
}
