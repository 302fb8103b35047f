package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.ExecStart;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * A runtime that executes tasks, for example as containers or processes. Tasks are identified by
 * ID. Every operation is idempotent, and after a daemon restart it reuses the containers or
 * processes that already exist.
 *
 * <p>No method blocks, and stages may complete on any thread. A stage fails with an {@link
 * EngineException}, whose message becomes the task's error; if the engine was unreachable, the
 * worker retries instead. {@link #stop} and {@link #remove} may arrive during {@link #prepare} or
 * {@link #start}. The engine must then skip or undo the rest of that call, so that the task does
 * not start late.
 *
 * <p>The worker treats an exception, a null stage, a null result or a missed time limit as a
 * failure of that operation. {@link #prepare}, {@link #start} and {@link #await} have no time
 * limit.
 */
@PublicApi
public interface Engine extends AutoCloseable {
  /** Returns whether this engine supports the runtime that {@code spec} requests. */
  boolean runs(TaskSpec spec);

  /** Returns the engine's platform, resources and plugins. Must complete within 10 s. */
  CompletionStage<EngineOffer> describe();

  /**
   * Registers a callback to run, on any thread, when the result of {@link #describe} may have
   * changed. An engine need not run the callback, because the worker also polls {@code describe}.
   */
  default void whenOfferChanges(Runnable changed) {}

  /**
   * Pulls images and creates the task's container or other resources, without starting the task.
   * The result goes into the task's status; return {@link Unit#NONE} if there is no container yet.
   */
  CompletionStage<Unit> prepare(Task task, Dependencies dependencies);

  /** Starts a prepared task. Completes when it is running, or healthy if it has a health check. */
  CompletionStage<Unit> start(Task task);

  /** Completes when the task exits. Fails if the engine does not know the task. */
  CompletionStage<Exit> await(Task task);

  /**
   * Signals the task to stop, and kills it after its grace period. Completes when the task has
   * exited, at most 30 s after the grace period.
   */
  CompletionStage<Unit> stop(Task task);

  /**
   * Kills the task if it is running and deletes its resources. Does nothing for an unknown task.
   * Must complete within 30 s.
   */
  CompletionStage<Void> remove(String taskId);

  /**
   * Streams the task's log as selected by {@code options}, honoring the subscriber's demand. The
   * default log is empty.
   */
  default void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    subscriber.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long n) {}

          @Override
          public void cancel() {}
        });
    subscriber.onComplete();
  }

  /**
   * Completes when {@link #logs} can stream the log of a task that is being started, such as a
   * container that awaits its first health check. The default never completes, so the worker reads
   * the log only after {@link #start} has ended.
   */
  default CompletionStage<Void> logAvailable(Task task) {
    return new CompletableFuture<>();
  }

  /**
   * Starts a command in a running task, for {@code swarm exec}. The command must get the task's
   * user, limits and namespaces. An engine that cannot provide them must fail, as by default.
   */
  default CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    return CompletableFuture.failedFuture(
        new EngineException("the task's runtime does not support exec"));
  }

  /**
   * Reads the CPU and memory counters of running tasks, for {@code swarm stats}. Should complete
   * within 3 s. The default measures nothing.
   *
   * @param tasks only tasks that this engine {@linkplain #runs runs}
   * @return the readings by task ID; omits the tasks that cannot be measured
   */
  default CompletionStage<Map<String, UsageReading>> usage(List<Task> tasks) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * Reads the result of running tasks' health checks, for {@code swarm compose ps}.
   *
   * @return {@code starting}, {@code healthy} or {@code unhealthy} by task ID; omits the tasks
   *     without a check
   */
  default CompletionStage<Map<String, String>> health(List<Task> tasks) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /** Returns the engine's named volumes, for {@code swarm volume}. By default it has none. */
  default Optional<VolumeStore> volumes() {
    return Optional.empty();
  }

  /**
   * Returns the engine's container images, with which a deploy pins digests and finds outdated
   * tasks. By default it has none.
   */
  default Optional<ImageStore> images() {
    return Optional.empty();
  }

  /** Lists the IDs of this node's tasks that exist in the engine. Must complete within 30 s. */
  CompletionStage<List<String>> list();

  /** Releases the engine's resources. Tasks keep running. */
  @Override
  void close();
}
