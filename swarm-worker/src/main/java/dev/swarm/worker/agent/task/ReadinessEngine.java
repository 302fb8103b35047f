package dev.swarm.worker.agent.task;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Completes the start of a task with a readiness gate only once the task is ready: it has passed
 * its health check, or else accepts connections before and after a monitor period. Until then the
 * task is STARTING, so it gets no requests and its predecessor keeps running.
 */
public final class ReadinessEngine extends ForwardingEngine {
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

  /** A usual start is shorter, and so needs no explanation in the task's status. */
  private static final int PROBES_BEFORE_REPORT = 10;

  private final Engine runtime;
  private final EventLoop loop;
  private final BiConsumer<String, String> explain;
  private final Map<String, CompletableFuture<Unit>> starts = new ConcurrentHashMap<>();

  /**
   * Wraps {@code engine}.
   *
   * @param runtime the undecorated engine, which knows the health checks and probes the ports
   * @param explain receives a task's ID and what the task waits for, on the event loop
   */
  public ReadinessEngine(
      Engine engine, Engine runtime, EventLoop loop, BiConsumer<String, String> explain) {
    super(engine);
    this.runtime = runtime;
    this.loop = loop;
    this.explain = explain;
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    if (!task.hasReadinessGate()) {
      return super.start(task);
    }
    cancel(task.getId());
    CompletableFuture<Unit> ready = new CompletableFuture<>();
    starts.put(task.getId(), ready);
    var _ = ready.whenComplete((_, _) -> starts.remove(task.getId(), ready));
    new Gate(task, ready).begin();
    return ready;
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    cancel(task.getId());
    return super.stop(task);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    cancel(taskId);
    return super.remove(taskId);
  }

  private void cancel(String taskId) {
    CompletableFuture<Unit> start = starts.remove(taskId);
    if (start != null) {
      start.completeExceptionally(new EngineException("the task was stopped before it was ready"));
    }
  }

  /** One attempt to pass a task's gate. After a daemon's restart, the attempt begins again. */
  private final class Gate {
    private final Task task;
    private final CompletableFuture<Unit> ready;
    private final RequiredPorts ports;
    private Unit started = Unit.NONE;
    private int failedProbes;

    Gate(Task task, CompletableFuture<Unit> ready) {
      this.task = task;
      this.ready = ready;
      ports =
          new RequiredPorts(
              task,
              (addresses, wanted) ->
                  ExtendedEngine.acceptedPortsOf(runtime, task, addresses, wanted));
    }

    void begin() {
      then(
          delegate().start(task),
          unit -> {
            started = unit;
            then(runtime.health(List.of(task)), this::checkHealth);
          });
    }

    /** A container that has exited is never reported as healthy. */
    private void checkHealth(Map<String, String> health) {
      if ("healthy".equals(health.get(task.getId()))) {
        ready.complete(started);
        return;
      }
      then(delegate().await(task), this::exited);
      probe(false);
    }

    private void exited(Exit exit) {
      String error = exit.failure().isEmpty() ? TaskPhrase.EXITED_UNREADY.text() : exit.failure();
      ready.completeExceptionally(new EngineException(error, exit.unit().container()));
    }

    private void probe(boolean monitored) {
      then(ports.firstClosed(), closed -> probed(closed, monitored));
    }

    private void probed(Optional<Integer> closed, boolean monitored) {
      if (closed.isPresent()) {
        if (++failedProbes > PROBES_BEFORE_REPORT) {
          explain.accept(task.getId(), TaskPhrase.AWAITS_PORT.text(closed.get()));
        }
        probeAfter(PROBE_INTERVAL, false);
      } else if (monitored) {
        ready.complete(started);
      } else {
        explain.accept(task.getId(), "");
        probeAfter(Durations.toJava(task.getReadinessGate().getMonitor()), true);
      }
    }

    private void probeAfter(Duration delay, boolean monitored) {
      var _ =
          loop.schedule(
              delay, () -> then(CompletableFuture.completedStage(monitored), this::probe));
    }

    /** Continues on the event loop, unless the attempt has ended. Any failure ends the attempt. */
    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
      stage
          .thenAcceptAsync(
              value -> {
                if (!ready.isDone()) {
                  next.accept(value);
                }
              },
              loop::execute)
          .whenComplete((_, failure) -> {
            if (failure != null) {
              ready.completeExceptionally(failure);
            }
          });
    }
  }
}
