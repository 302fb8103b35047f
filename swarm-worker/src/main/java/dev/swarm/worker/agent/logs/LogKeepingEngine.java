package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.EventLoop;
import dev.swarm.host.Timeouts;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Saves a task's log before the engine removes the task. The log is therefore always in the engine
 * or in the archive, whenever the daemon dies, and neither a stop nor a start waits for the copy.
 * Thread-safe.
 */
public final class LogKeepingEngine extends ForwardingEngine {
  private static final int VOLUME_REMOVAL_DELAY_SECONDS_MAX = 5;

  private final LogKeeper keeper;
  private final EventLoop loop;
  private final Function<String, Optional<Task>> tasks;

  /** Confined to the event loop. */
  private final Map<String, CompletableFuture<Void>> removals = new HashMap<>();

  /** {@code tasks} finds a task with its current status, and is called on the event loop. */
  public LogKeepingEngine(
      Engine engine, LogKeeper keeper, EventLoop loop, Function<String, Optional<Task>> tasks) {
    super(engine);
    this.keeper = keeper;
    this.loop = loop;
    this.tasks = tasks;
  }

  LogKeeper keeper() {
    return keeper;
  }

  /** Whether the task's lines must be read from the archive. Called on the event loop. */
  boolean isRemoving(String taskId) {
    return removals.containsKey(taskId);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    CompletableFuture<Void> removal = new CompletableFuture<>();
    loop.execute(() -> saveAndRemove(taskId, removal));
    return removal;
  }

  private void saveAndRemove(String taskId, CompletableFuture<Void> removal) {
    removals.put(taskId, removal);
    var _ = removal.whenCompleteAsync((_, _) -> removals.remove(taskId, removal), loop::execute);
    Optional<Task> task = started(taskId);
    var _ =
        save(task)
            .thenComposeAsync(
                failure -> removal.isDone() ? removal : removeNow(taskId, task, failure),
                loop::execute)
            .whenComplete((_, failure) -> {
              if (failure == null) {
                removal.complete(null);
              } else {
                removal.completeExceptionally(failure);
              }
            });
  }

  /**
   * A failed copy does not keep the container, which may hold the space that a full disk needs. If
   * the engine is down, the removal fails too, and its next attempt repeats the copy.
   */
  private CompletionStage<Void> removeNow(
      String taskId, Optional<Task> task, Optional<String> saveFailure) {
    CompletionStage<Void> removed = super.remove(taskId);
    if (task.isEmpty() || saveFailure.isEmpty()) {
      return removed;
    }
    return removed.thenCompose(_ -> keeper.recordLoss(task.get(), saveFailure.get()));
  }

  /** A local restart starts the task again after its removal, which a stop must prevent. */
  @Override
  public CompletionStage<Unit> stop(Task task) {
    loop.execute(() -> {
      CompletableFuture<Void> removal = removals.get(task.getId());
      if (removal != null) {
        removal.completeExceptionally(new EngineException("the task is being stopped"));
      }
    });
    return super.stop(task);
  }

  /** Saves the log of an ended task whose container must go with its volume. Blocks. */
  public void saveForVolumeRemoval(String taskId) {
    CompletableFuture<Optional<String>> saved =
        CompletableFuture.completedFuture(taskId)
            .thenComposeAsync(id -> save(started(id)), loop::execute);
    Timeouts.completeAfter(
            saved, Optional.empty(), VOLUME_REMOVAL_DELAY_SECONDS_MAX, TimeUnit.SECONDS)
        .join();
  }

  private CompletionStage<Optional<String>> save(Optional<Task> task) {
    return task.map(keeper::save)
        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
  }

  private Optional<Task> started(String taskId) {
    return tasks.apply(taskId).filter(LogKeepingEngine::mayHaveLog);
  }

  static boolean mayHaveLog(Task task) {
    return task.getStatus().getStateValue() >= TaskState.STARTING_VALUE
        && task.getStatus().getState() != TaskState.REJECTED;
  }
}
