package dev.swarm.worker.data.volume;

import dev.swarm.core.api.EventLoop;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * An engine decorator that refuses to run a task on a missing or superseded copy, or without its
 * external volumes and file systems. Thread-safe.
 */
final class VolumeGuardEngine extends ForwardingEngine {
  private final NodeMarks marks;
  private final Optional<TaskMountGuard> mounts;
  private final Executor threads;
  private final EventLoop loop;
  private final Runnable changed;

  /** Each task's check in progress. A stop removes it, so that no start follows the stop. */
  private final Map<String, CompletableFuture<?>> checks = new ConcurrentHashMap<>();

  /** Creates a guard that calls {@code changed} when the managers' record may be outdated. */
  VolumeGuardEngine(
      Engine engine,
      NodeMarks marks,
      Optional<TaskMountGuard> mounts,
      Executor threads,
      EventLoop loop,
      Runnable changed) {
    super(engine);
    this.marks = marks;
    this.mounts = mounts;
    this.threads = threads;
    this.loop = loop;
    this.changed = changed;
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return afterMountCheck(
        task, TaskMountGuard::beforeCreation, () -> prepareWithMarks(task, dependencies));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return afterMountCheck(task, TaskMountGuard::beforeStart, () -> startWithMarks(task));
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    guardOf(task).ifPresent(guard -> threads.execute(() -> guard.whileRunning(task)));
    return super.await(task);
  }

  private Optional<TaskMountGuard> guardOf(Task task) {
    return mounts.filter(_ -> TaskMountGuard.concerns(task));
  }

  private CompletionStage<Unit> afterMountCheck(
      Task task, BiConsumer<TaskMountGuard, Task> check, Supplier<CompletionStage<Unit>> next) {
    return guardOf(task)
        .map(guard -> CompletableFuture.runAsync(() -> check.accept(guard, task), threads))
        .map(checked -> after(checked, task, next))
        .orElseGet(next);
  }

  private CompletionStage<Unit> prepareWithMarks(Task task, Dependencies dependencies) {
    if (task.getVolumeClaimsCount() == 0) {
      return super.prepare(task, dependencies);
    }
    CompletableFuture<List<String>> empty =
        CompletableFuture.supplyAsync(
            () -> marks.beforeCreation(task.getVolumeClaimsList()), threads);
    return after(empty, task, () -> super.prepare(task, dependencies))
        .whenCompleteAsync(
            (_, error) -> {
              if (empty.isCompletedExceptionally()) {
                changed.run();
              } else {
                marks.afterCreation(empty.join());
              }
            },
            threads);
  }

  private CompletionStage<Unit> startWithMarks(Task task) {
    if (task.getVolumeClaimsCount() == 0) {
      return super.start(task);
    }
    return after(
        CompletableFuture.runAsync(() -> marks.beforeStart(task.getVolumeClaimsList()), threads)
            .whenComplete((_, error) -> changed.run()),
        task,
        () -> super.start(task));
  }

  private CompletionStage<Unit> after(
      CompletableFuture<?> check, Task task, Supplier<CompletionStage<Unit>> next) {
    checks.put(task.getId(), check);
    return check.thenComposeAsync(
        _ ->
            checks.remove(task.getId(), check)
                ? next.get()
                : CompletableFuture.failedStage(new EngineException("the task was stopped")),
        loop::execute);
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    checks.remove(task.getId());
    return super.stop(task);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    checks.remove(taskId);
    return super.remove(taskId);
  }
}
