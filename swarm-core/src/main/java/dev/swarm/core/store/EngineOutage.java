package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskPolicy;
import org.jspecify.annotations.Nullable;

/**
 * What the managers may assume about the tasks of a node whose container engine does not respond.
 * Their containers may have ended, or may still run, as with live restore.
 */
public final class EngineOutage {
  private EngineOutage() {}

  /** Whether the node cannot tell if the task runs, although the node is not Down. */
  public static boolean hides(@Nullable Node node, Task task) {
    return node != null
        && task.occupiesNode()
        && !node.isDown()
        && node.lacksItsEngine()
        && task.template().policy().runtime().equals(TaskPolicy.CONTAINER);
  }

  /** Whether the task is hidden, and a second instance of it on another node does no harm. */
  public static boolean releases(@Nullable Node node, Task task) {
    return hides(node, task)
        && task.slot() instanceof Slot.Replica
        && task.template().goal() == TaskState.RUNNING
        && Storage.of(task.template().spec()) == Storage.NONE
        && !FixedAddress.isUsedBy(task.template().spec())
        && ReplacementPolicy.fence(task).isEmpty();
  }

  /** Whether the task's stored state may be out of date, because of its node or its engine. */
  public static boolean isDownOrHidden(Snapshot snapshot, Task task) {
    return snapshot.down().contains(task.node()) || hides(snapshot.nodes().get(task.node()), task);
  }

  /** Whether the task is left to the failover, because of its node or its engine. */
  public static boolean isDownOrReleased(Snapshot snapshot, Task task) {
    return snapshot.down().contains(task.node())
        || releases(snapshot.nodes().get(task.node()), task);
  }
}
