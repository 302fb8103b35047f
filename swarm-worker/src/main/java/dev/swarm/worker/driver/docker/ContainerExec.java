package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import docker.swarmkit.v1.Task;
import java.util.concurrent.ExecutorService;

/** Runs a command in a task's container, or attaches to its main process. Blocks. Thread-safe. */
final class ContainerExec {
  /** Shorter than the time that the leader gives an exec session to start. */
  private static final long START_SECONDS_MAX = 25;

  private final EngineApi api;
  private final ExecutorService executor;
  private final TaskHandles handles;
  private final TaskContainerClient containers;
  private final ContainerLifecycle lifecycle;

  ContainerExec(
      EngineApi api,
      ExecutorService executor,
      TaskHandles handles,
      TaskContainerClient containers,
      ContainerLifecycle lifecycle) {
    this.api = api;
    this.executor = executor;
    this.handles = handles;
    this.containers = containers;
    this.lifecycle = lifecycle;
  }

  TaskCommand start(Task task, ExecStart start) {
    String id = handles.requireContainer(task);
    TaskHandle taskHandle = handles.of(task.getId());
    // A task is in state Starting before its container runs.
    boolean isNew = !taskHandle.started.isDone() && containers.inspect(id).isNew();
    if (!start.getMainProcess()) {
      if (isNew) {
        awaitStart(taskHandle);
      }
      return ContainerCommand.start(api, executor, id, start);
    }
    boolean late = ExecLabels.attachesLate(task.getServiceAnnotations());
    if (!(isNew || late) || taskHandle.hasClient.getAndSet(true)) {
      throw new EngineException("another client has attached to the task");
    }
    return ContainerCommand.attach(
        api,
        executor,
        id,
        start,
        () -> {
          if (!late) {
            taskHandle.attached.complete(null);
            awaitStart(taskHandle);
          } else if (!containers.inspect(id).isRunning()) {
            // The engine would keep the connection open for the container's next start.
            throw new EngineException("the task's container is not running");
          }
        },
        () -> lifecycle.stop(task).toCompletableFuture().join());
  }

  private static void awaitStart(TaskHandle taskHandle) {
    if (!taskHandle.happens(taskHandle.started, START_SECONDS_MAX)) {
      throw new EngineException("the task's container did not start");
    }
  }
}
