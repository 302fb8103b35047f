package dev.swarm.core.auth.permission;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.store.Snapshot;

/** Decides which nodes may read the swarm as a viewer, on behalf of their tasks. */
public final class SocketGrant {
  private SocketGrant() {}

  /**
   * Whether {@code node} has an unfinished task with a read-only socket. A task that must stop does
   * not count, because a compromised node could withhold the report that it has stopped.
   */
  public static boolean isHeldBy(NodeId node, Snapshot state) {
    return state
        .tasksOnInOrder(node)
        .anyMatch(task -> task.occupiesNode() && task.isRunnable() && hasLabel(task));
  }

  private static boolean hasLabel(Task task) {
    return ReadOnlySocket.isSet(task.template().service(), task.template().spec());
  }
}
