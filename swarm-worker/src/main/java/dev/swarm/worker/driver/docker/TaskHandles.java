package dev.swarm.worker.driver.docker;

import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps each task's {@link TaskHandle}, and finds its container. Thread-safe. */
final class TaskHandles {
  private final TaskContainerClient containers;
  private final ConcurrentHashMap<String, TaskHandle> handles = new ConcurrentHashMap<>();

  TaskHandles(TaskContainerClient containers) {
    this.containers = containers;
  }

  /** Returns the task's handle, which the first call creates. */
  TaskHandle of(String taskId) {
    return handles.computeIfAbsent(taskId, _ -> new TaskHandle());
  }

  Optional<TaskHandle> existing(String taskId) {
    return Optional.ofNullable(handles.get(taskId));
  }

  Collection<TaskHandle> all() {
    return handles.values();
  }

  void remove(String taskId, TaskHandle handle) {
    handles.remove(taskId, handle);
  }

  /** Returns the ID of the task's container. */
  Optional<String> findContainer(String taskId) {
    return existing(taskId)
        .map(handle -> handle.containerId)
        .filter(id -> !id.isEmpty())
        .or(() -> containers.find(taskId));
  }

  String requireContainer(Task task) {
    return findContainer(task.getId())
        .orElseThrow(
            () -> new EngineException("the task's container no longer exists in Docker Engine"));
  }
}
