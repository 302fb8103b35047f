package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import docker.swarmkit.v1.Task;
import java.util.concurrent.ExecutorService;

/**
 * Runs a command in or beside a task's container, connects to one of its ports, or attaches to its
 * main process. Blocks. Thread-safe.
 */
final class ContainerExec {
  /** Shorter than the time that the leader gives an exec session to start. */
  private static final long START_SECONDS_MAX = 25;

  private final EngineApi api;
  private final ExecutorService executor;
  private final TaskHandles handles;
  private final TaskContainerClient containers;
  private final ContainerLifecycle lifecycle;
  private final DebugContainers debugContainers;
  private final AllowedPrivileges privileges;

  ContainerExec(
      EngineApi api,
      ExecutorService executor,
      TaskHandles handles,
      TaskContainerClient containers,
      ContainerLifecycle lifecycle,
      DebugContainers debugContainers,
      AllowedPrivileges privileges) {
    this.api = api;
    this.executor = executor;
    this.handles = handles;
    this.containers = containers;
    this.lifecycle = lifecycle;
    this.debugContainers = debugContainers;
    this.privileges = privileges;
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
      if (start.hasForward()) {
        InspectedContainer container = requireRunning(id);
        return ContainerPorts.connect(
            container,
            new SidecarNamespaces(handles, containers).networkHolder(container),
            start.getForward());
      }
      if (start.hasDebug()) {
        privileges.check(task); // an earlier run of the daemon may have allowed more
        return debugContainers.start(requireRunning(id), start);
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
          } else {
            // The engine would keep the connection open for the container's next start.
            var _ = requireRunning(id);
          }
        },
        () -> lifecycle.stop(task).toCompletableFuture().join(),
        () -> api.get("/containers/" + id + "/json").path("State"));
  }

  private InspectedContainer requireRunning(String id) {
    InspectedContainer container = containers.inspect(id);
    if (!container.isRunning()) {
      throw new EngineException("the task's container is not running");
    }
    return container;
  }

  private static void awaitStart(TaskHandle taskHandle) {
    if (!taskHandle.happens(taskHandle.started, START_SECONDS_MAX)) {
      throw new EngineException("the task's container did not start");
    }
  }
}
