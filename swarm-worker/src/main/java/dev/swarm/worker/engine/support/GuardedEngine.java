package dev.swarm.worker.engine.support;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the worker from a faulty task runtime: an exception, a null result or a timeout fails
 * only the affected call. Thread-safe.
 *
 * <p>Preparing, starting and awaiting a task have no timeout, because a stop cancels them.
 */
public final class GuardedEngine implements Engine {
  /** For listing tasks and opening a log stream. */
  static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

  static final Duration DESCRIBE = Duration.ofSeconds(10);

  /** The timeout for removing a task, and the time that a stop may take beyond the grace period. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(GuardedEngine.class);

  private final Engine engine;
  private final EventLoop loop;

  public GuardedEngine(Engine engine, EventLoop loop) {
    this.engine = engine;
    this.loop = loop;
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return engine.runs(spec);
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return within(DESCRIBE, "provide the node description", engine::describe);
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    try {
      engine.whenOfferChanges(changed);
    } catch (RuntimeException | Error failure) {
      LOG.error(
          "cannot subscribe to change notifications from this node's engine; polling the engine for"
              + " the node description instead",
          failure);
    }
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return checked("prepare the task", () -> engine.prepare(task, dependencies));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return checked("start the task", () -> engine.start(task));
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return checked("report the task's exit status", () -> engine.await(task));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return within(
        StopGrace.of(task.getSpec()).plus(STOP_TIMEOUT), "stop the task", () -> engine.stop(task));
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return limited(
        STOP_TIMEOUT, "remove the task", begin("remove the task", () -> engine.remove(taskId)));
  }

  @Override
  public CompletionStage<List<String>> list() {
    return within(QUERY_TIMEOUT, "list its tasks", engine::list).thenApply(List::copyOf);
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    return begin("open the task's log", () -> engine.logAvailable(task));
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    TerminateOnceSubscriber once = new TerminateOnceSubscriber(subscriber);
    once.limit =
        loop.schedule(
            QUERY_TIMEOUT,
            () ->
                once.onError(
                    new EngineException(
                        "the engine did not start streaming the task's logs in time")));
    try {
      engine.logs(task, options, once);
    } catch (RuntimeException | Error failure) {
      LOG.error("the engine failed to stream a task's logs", failure);
      once.onError(internalError("stream the task's logs", Reason.of(failure)));
    }
  }

  @Override
  public void close() {
    engine.close();
  }

  private <T> CompletionStage<T> within(
      Duration limit, String what, Supplier<CompletionStage<T>> call) {
    return limited(limit, what, checked(what, call));
  }

  private static <T> CompletionStage<T> checked(String what, Supplier<CompletionStage<T>> call) {
    return begin(what, call)
        .thenApply(value -> {
          @Nullable T given = value;
          if (given == null) {
            throw internalError(what, "the Engine implementation returned a null result");
          }
          return given;
        });
  }

  private static <T> CompletionStage<T> begin(String what, Supplier<CompletionStage<T>> call) {
    @Nullable CompletionStage<T> stage;
    try {
      stage = call.get();
    } catch (EngineException e) {
      return CompletableFuture.failedFuture(e);
    } catch (RuntimeException | Error e) {
      LOG.error("internal error: this node's engine could not {}", what, e);
      return CompletableFuture.failedFuture(internalError(what, Reason.of(e)));
    }
    return stage == null
        ? CompletableFuture.failedFuture(
            internalError(
                what, "the Engine implementation returned null instead of a CompletionStage"))
        : stage;
  }

  private static EngineException internalError(String what, String how) {
    return new EngineException("the engine could not " + what + ": " + how);
  }

  private <T> CompletionStage<T> limited(Duration limit, String what, CompletionStage<T> stage) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Cancellable timer =
        loop.schedule(
            limit,
            () ->
                result.completeExceptionally(
                    internalError(what, "no answer within " + limit.toSeconds() + " s")));
    stage.whenComplete((value, error) -> {
      timer.cancel();
      if (error == null) {
        result.complete(value);
      } else {
        result.completeExceptionally(error);
      }
    });
    return result;
  }

  /**
   * A log subscriber that forwards at most one onComplete or onError, and cancels a late
   * subscription.
   */
  private static final class TerminateOnceSubscriber implements Flow.Subscriber<LogMessage> {
    private final Flow.Subscriber<LogMessage> behind;
    private final AtomicBoolean over = new AtomicBoolean();

    private volatile Cancellable limit = () -> {};

    private TerminateOnceSubscriber(Flow.Subscriber<LogMessage> behind) {
      this.behind = behind;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      limit.cancel();
      if (over.get()) {
        subscription.cancel();
      } else {
        behind.onSubscribe(subscription);
      }
    }

    @Override
    public void onNext(LogMessage message) {
      if (!over.get()) {
        behind.onNext(message);
      }
    }

    @Override
    public void onError(Throwable error) {
      if (over.compareAndSet(false, true)) {
        limit.cancel();
        behind.onError(error);
      }
    }

    @Override
    public void onComplete() {
      if (over.compareAndSet(false, true)) {
        limit.cancel();
        behind.onComplete();
      }
    }
  }
}
