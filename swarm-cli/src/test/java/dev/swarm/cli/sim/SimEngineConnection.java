package dev.swarm.cli.sim;

import dev.swarm.core.model.Interruption;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The daemon's view of a {@link SimEngine} that can stop or hang. */
final class SimEngineConnection extends ForwardingEngine {
  private static final Duration STOP_NOTICED_AFTER = Duration.ofSeconds(10);
  private static final Duration HANG_NOTICED_AFTER = Duration.ofSeconds(30);
  private static final Duration PROCESS_CHECK_INTERVAL = Duration.ofSeconds(10);

  private final Simulation simulation;
  private final SimEngine engine;
  private CompletableFuture<Boolean> returned = CompletableFuture.completedFuture(true);
  private boolean hangs;
  private boolean noticed;
  private Runnable changed = () -> {};

  SimEngineConnection(Simulation simulation, SimEngine engine) {
    super(engine);
    this.simulation = simulation;
    this.engine = engine;
  }

  /** Refuses all calls. Without live restore, the containers end. */
  void stopFor(Duration length, boolean liveRestore) {
    if (begin(length, STOP_NOTICED_AFTER)) {
      hangs = false;
      if (!liveRestore) {
        engine.restart();
      }
    }
  }

  /** Answers all calls only at the end. The containers keep running. */
  void hangFor(Duration length) {
    if (begin(length, HANG_NOTICED_AFTER)) {
      hangs = true;
    }
  }

  /** A Docker Engine node has no daemon that could outlive its engine. */
  private boolean begin(Duration length, Duration noticedAfter) {
    if (!returned.isDone() || !engine.isNative()) {
      return false;
    }
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    returned = end;
    if (noticedAfter.compareTo(length) < 0) {
      simulation.time().after(noticedAfter, () -> setNoticed(true));
    }
    simulation
        .time()
        .after(
            length,
            () -> {
              end.complete(true);
              setNoticed(false);
            });
    return true;
  }

  private void setNoticed(boolean now) {
    noticed = now;
    changed.run();
  }

  @Override
  public void whenOfferChanges(Runnable listener) {
    changed = listener;
    super.whenOfferChanges(listener);
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    if (returned.isDone()) {
      return super.describe();
    }
    return noticed ? super.describe().thenApply(EngineOffer::away) : refused();
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    if (!hangs) {
      return call(() -> super.prepare(task, dependencies));
    }
    // The engine checks the node's networks, which the daemon promises only for the time of its
    // call.
    CompletionStage<Unit> prepared = super.prepare(task, dependencies);
    return call(() -> prepared);
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return call(() -> super.start(task));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return call(() -> super.stop(task));
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return call(() -> super.remove(taskId));
  }

  @Override
  public CompletionStage<List<String>> list() {
    return call(super::list);
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    CompletableFuture<Exit> result = new CompletableFuture<>();
    call(() ->
            super.await(task)
                .whenComplete((exit, _) -> {
                  if (exit != null && !task.hasJobIteration()) {
                    checkProcess(result);
                  }
                }))
        .whenComplete((exit, failure) -> {
          if (failure == null) {
            result.complete(exit);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /** The daemon sees without the engine that a container's process is gone. */
  private void checkProcess(CompletableFuture<Exit> result) {
    if (noticed) {
      result.completeExceptionally(new EngineException(Interruption.ENGINE_SHUTDOWN.error()));
    } else if (!returned.isDone()) {
      simulation.time().after(PROCESS_CHECK_INTERVAL, () -> checkProcess(result));
    }
  }

  /** A result that arises during an outage arrives after it. */
  private <T> CompletionStage<T> call(Supplier<CompletionStage<T>> call) {
    if (!returned.isDone() && !hangs) {
      return refused();
    }
    return returned.thenCompose(_ -> {
      CompletionStage<T> answer = call.get();
      return answer.handle((_, _) -> true).thenCompose(_ -> returned).thenCompose(_ -> answer);
    });
  }

  private static <T> CompletionStage<T> refused() {
    return CompletableFuture.failedStage(
        EngineException.away("cannot reach the engine", new IOException("connection refused")));
  }
}
