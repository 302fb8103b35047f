package dev.swarm.worker.engine.support;

import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One agent's use of an engine that outlives the agent. {@link #close} leaves the engine open, and
 * cuts the references from the engine's callbacks and pending stages to the agent. Thread-safe.
 */
public final class LeasedEngine extends ForwardingEngine {
  /** All that an engine's stage refers to. */
  private static final class Target<T> {
    volatile @Nullable CompletableFuture<T> result;
  }

  // Weak, because an engine may drop a stage without completing it.
  private final Set<Target<?>> pending = Collections.newSetFromMap(new WeakHashMap<>());
  private boolean closed;
  private volatile Runnable offerChanged = () -> {};

  public LeasedEngine(Engine engine) {
    super(engine);
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    offerChanged = changed;
    super.whenOfferChanges(() -> offerChanged.run());
  }

  // Only these stages have no time limit, or wait for a task that may never stop.

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return detachable(super.prepare(task, dependencies));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return detachable(super.start(task));
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return detachable(super.await(task));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return detachable(super.stop(task));
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return detachable(super.remove(taskId));
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    return detachable(super.logAvailable(task));
  }

  private <T> CompletionStage<T> detachable(@Nullable CompletionStage<T> stage) {
    if (stage == null) {
      throw new EngineException(
          "the Engine implementation returned null instead of a CompletionStage");
    }
    Target<T> target = new Target<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    synchronized (this) {
      target.result = closed ? null : result;
      pending.add(target);
    }
    stage.whenComplete((value, error) -> {
      CompletableFuture<T> waiting = target.result;
      if (waiting != null) {
        var _ = error == null ? waiting.complete(value) : waiting.completeExceptionally(error);
      }
    });
    return result;
  }

  @Override
  public synchronized void close() {
    closed = true;
    offerChanged = () -> {};
    pending.forEach(target -> target.result = null);
  }
}
