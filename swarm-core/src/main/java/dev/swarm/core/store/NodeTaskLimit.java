package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Defaults;
import java.util.ArrayList;
import java.util.List;

/**
 * How many tasks one node may run. An agent needs more memory for a task than a manager does, and
 * on a manager both share one heap.
 */
public final class NodeTaskLimit {
  /** Covers a task and its history, and leaves most of the heap to {@link TaskLimit}. */
  private static final long BYTES_PER_TASK = 128 << 10;

  private NodeTaskLimit() {}

  /** A node that reports no heap, such as Docker Engine, has no limit. */
  public static int of(Node node) {
    long heap = node.description().getHeapBytes();
    return heap > 0 ? Math.clamp(heap / BYTES_PER_TASK, 1, Integer.MAX_VALUE) : Integer.MAX_VALUE;
  }

  /** Whether the node's agent, which keeps its ended tasks too, has no room for more history. */
  public static boolean isHistoryFull(Snapshot state, NodeId id) {
    Node node = state.nodes().get(id);
    return node != null
        && state.tasksOn(id).tasks().size() > (long) Defaults.TASK_HISTORY_LIMIT * of(node);
  }

  /**
   * Returns up to {@code max} tasks that were assigned beyond the limit, by an earlier version or
   * before the heap shrank. The node has not accepted them, and their service alone exceeds its
   * limit.
   */
  public static List<TaskId> surplus(Snapshot state, Node node, int max) {
    int limit = of(node);
    Table<TaskId, TaskId> assigned = state.tasksOn(node.id()).tasks();
    if (assigned.size() <= limit) {
      return List.of();
    }
    List<TaskId> surplus = new ArrayList<>();
    int seen = 0;
    for (TaskId id : assigned.keys()) {
      Task task = state.tasks().get(id);
      if (task != null
          && task.state() == TaskState.ASSIGNED
          && state.tasksOf(task.serviceId()).numbers().last() > limit
          && ++seen > limit) {
        surplus.add(id);
      }
      if (surplus.size() == max) {
        break;
      }
    }
    return surplus;
  }
}
