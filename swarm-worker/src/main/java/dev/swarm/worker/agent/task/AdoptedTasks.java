package dev.swarm.worker.agent.task;

import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the tasks of a node that was a Docker Engine worker. The engine removed their containers
 * when it stopped, but the managers still list the tasks as running. Reporting them as failed would
 * use up restart attempts, and Docker's managers would move them away from their volumes. The agent
 * therefore creates new containers for the same tasks; managers ignore the states before RUNNING.
 * Confined to the event loop.
 */
public final class AdoptedTasks {
  private static final Logger LOG = LoggerFactory.getLogger(AdoptedTasks.class);
  private static final String MARKER = "adopted";

  private final Disk disk;
  private boolean expected;

  AdoptedTasks(Disk disk) {
    this.disk = disk;
  }

  /** Makes the next agent on {@code disk} restart the tasks of its first assignment set. */
  public static void expect(Disk disk) throws IOException {
    disk.put(MARKER, new byte[0]);
  }

  void restore() throws IOException {
    expected = disk.readAll().containsKey(MARKER);
  }

  /** Whether a task that the agent has no record of gets a new container. */
  boolean restarts(Task task) {
    return expected
        && task.getSpec().hasContainer()
        && !Step.ended(task.getStatus().getState())
        && task.getDesiredStateValue() < TaskState.SHUTDOWN_VALUE;
  }

  /** Returns the status from which the agent runs a task that it has no record of. */
  TaskStatus initialStatus(Task task) {
    return restarts(task)
        ? TaskStatus.newBuilder().setState(TaskState.ASSIGNED).build()
        : task.getStatus();
  }

  /** Ends the restarts, after the first assignment set has been applied. */
  void assigned() {
    if (expected) {
      expected = false;
      try {
        disk.remove(MARKER);
      } catch (IOException e) {
        LOG.warn("cannot record that this node has restarted its adopted tasks: {}", Reason.of(e));
      }
    }
  }

  boolean areExpected() {
    return expected;
  }
}
