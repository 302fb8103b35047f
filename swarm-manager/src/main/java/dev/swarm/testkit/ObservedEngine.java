package dev.swarm.testkit;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.TaskThreads;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the unfinished work of one node's engine. Engines work in real time, so an advancing clock
 * must wait for them, or a job that takes a millisecond would seem to take hours.
 */
final class ObservedEngine extends ForwardingEngine {
  /** The real time after which a call, a job or a thread counts as hanging. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The real time within which a service's task exits if it fails at its start. */
  private static final Duration EARLY_EXIT = Duration.ofMillis(20);

  private static final String THREADS = "threads";
  private static final String AWAIT = "await ";

  private final Engine engine;
  private final ClusterTime time;
  private final Set<String> unfinished = ConcurrentHashMap.newKeySet();

  /** The work that the clock still waits for, with its deadline in real time. */
  private final Map<String, Long> awaited = new ConcurrentHashMap<>();

  ObservedEngine(Engine engine, ClusterTime time) {
    super(engine);
    this.engine = engine;
    this.time = time;
  }

  boolean wraps(Engine other) {
    return engine == other;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return track("describe", TIMEOUT, super.describe(), () -> {}); // a poll, so not activity
  }

  @Override
  public CompletionStage<List<String>> list() {
    return track("list", TIMEOUT, super.list());
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return track("prepare " + TaskContext.nameOf(task), TIMEOUT, super.prepare(task, dependencies));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return track("start " + TaskContext.nameOf(task), TIMEOUT, super.start(task));
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return track(
        AWAIT + task.getId(), task.hasJobIteration() ? TIMEOUT : EARLY_EXIT, super.await(task));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return track("stop " + TaskContext.nameOf(task), TIMEOUT, super.stop(task));
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return track("remove " + taskId, TIMEOUT, super.remove(taskId));
  }

  private <T> CompletionStage<T> track(String call, Duration timeout, CompletionStage<T> stage) {
    return track(call, timeout, stage, this::noteActivity);
  }

  private <T> CompletionStage<T> track(
      String call, Duration timeout, CompletionStage<T> stage, Runnable activity) {
    @Nullable CompletionStage<T> given = stage;
    // The worker reports a null stage. The retry of a call that hangs is not awaited again.
    if (given == null || !unfinished.add(call)) {
      return stage;
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    awaited.put(call, deadline);
    activity.run();
    CompletableFuture<T> result = new CompletableFuture<>();
    stage.whenComplete((value, error) -> {
      unfinished.remove(call);
      // The worker must have the result before the clock continues.
      var _ = error == null ? result.complete(value) : result.completeExceptionally(error);
      activity.run();
      awaited.remove(call, deadline);
    });
    return result;
  }

  /** Makes the clock wait until the task threads block or end, since they may have been woken. */
  void noteActivity() {
    awaited.put(THREADS, System.nanoTime() + TIMEOUT.toNanos());
    time.noteActivity();
  }

  boolean isBusy() {
    if (awaited.isEmpty()) {
      return false;
    }
    long now = System.nanoTime();
    awaited.values().removeIf(deadline -> deadline - now < 0);
    if (awaited.size() == 1
        && TaskThreads.of(engine).stream().noneMatch(ObservedEngine::computes)) {
      awaited.remove(THREADS);
    }
    return !awaited.isEmpty();
  }

  private static boolean computes(Thread thread) {
    Thread.State state = thread.getState();
    return state == Thread.State.RUNNABLE || state == Thread.State.BLOCKED;
  }

  /** Returns the calls that have not completed, except the waits for running tasks. */
  List<String> unfinishedCalls() {
    return unfinished.stream().filter(call -> !call.startsWith(AWAIT)).sorted().toList();
  }
}
