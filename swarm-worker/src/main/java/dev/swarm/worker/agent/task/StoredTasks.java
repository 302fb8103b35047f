package dev.swarm.worker.agent.task;

import dev.swarm.core.base.io.Disk;
import dev.swarm.v1.TaskRecord;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.List;

/** Reads the tasks of a node whose agent cannot start. */
public final class StoredTasks {
  private StoredTasks() {}

  public static List<Task> on(Disk disk) throws IOException {
    return TaskRecordStore.readAll(disk).stream().map(TaskRecord::getTask).toList();
  }
}
