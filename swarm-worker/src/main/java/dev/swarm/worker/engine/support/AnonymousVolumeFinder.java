package dev.swarm.worker.engine.support;

import dev.swarm.v1.AnonymousVolume;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Set;

/** Finds the anonymous volumes that tasks have written, without a call to the engine. */
public interface AnonymousVolumeFinder {
  /** Returns the IDs of the running tasks that may have anonymous volumes. Does not block. */
  Set<String> runningTasks();

  /** Whether the container of a started task may have anonymous volumes. Does not block. */
  boolean hasVolumes(String taskId);

  /**
   * Returns the written anonymous volumes of the task's container. From then on, the engine lists
   * them like named volumes, and does not remove them with the container. Blocks.
   */
  List<AnonymousVolume> keepWritten(Task task);
}
