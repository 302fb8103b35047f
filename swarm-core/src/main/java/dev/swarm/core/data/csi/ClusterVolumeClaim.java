package dev.swarm.core.data.csi;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Decision;
import java.util.List;

/** Records the cluster volumes of a task that the scheduler assigns to a node. */
public record ClusterVolumeClaim(Task task, Node node)
    implements Command.Drawing, Command.Placed.Follower {
  @Override
  public List<Change> draw(Snapshot snapshot, Decision.Context context) {
    return changes(snapshot, task.id());
  }

  /**
   * Takes the ID as a parameter, because a task that is created and assigned in one step gets its
   * ID only after the scheduler has placed it.
   */
  @Override
  public List<Change> changes(Snapshot snapshot, TaskId id) {
    return new ClusterVolumePlacement(snapshot).claim(task, id, node);
  }
}
