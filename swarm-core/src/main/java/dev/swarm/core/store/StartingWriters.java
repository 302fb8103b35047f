package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.SlowStart;
import java.util.Optional;
import java.util.function.Function;

/** Finds the starting tasks that an automatic rollback could stop in the middle of a migration. */
public final class StartingWriters {
  private StartingWriters() {}

  public static boolean anyIn(Snapshot snapshot, Service service) {
    return snapshot.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
        .anyMatch(task -> includes(task, snapshot.nodes()::find));
  }

  /** A task on a Down node does not count, because its last reported state never changes. */
  public static boolean includes(Task task, Function<NodeId, Optional<Node>> nodes) {
    return task.state() == TaskState.STARTING
        && task.isRunnable()
        && SlowStart.blocksRollback(task.template().service(), task.template().spec())
        && nodes.apply(task.node()).filter(node -> !node.isDown()).isPresent();
  }
}
