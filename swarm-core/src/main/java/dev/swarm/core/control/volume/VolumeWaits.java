package dev.swarm.core.control.volume;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a jump of the leader's clock from ending the waits after which tasks give up their data.
 */
public final class VolumeWaits {
  /** Keeps the changes within one Raft entry. */
  private static final int NODES_MAX = 100;

  private VolumeWaits() {}

  /** Moves the start of each wait forward by the time that the leader did not see pass. */
  public static List<Change> extend(Snapshot draft, Duration jump) {
    List<Change> changes = new ArrayList<>();
    List<Task> waiting =
        draft.waiting().keys().stream()
            .flatMap(service -> draft.tasksOf(service).unscheduled().stream())
            .sorted()
            .flatMap(id -> draft.tasks().find(id).stream())
            .filter(task -> TaskReason.of(task) == TaskReason.Plain.AWAITS_VOLUME)
            .limit(Plan.COMMANDS_MAX)
            .toList();
    for (Task task : waiting) {
      changes.add(
          Change.AdvanceTask.report(
              task.id(),
              TaskStatus.of(task.state(), task.since().plus(jump), task.status().message())
                  .withErr(task.status().err())));
    }
    draft.down().keys().stream()
        .filter(id ->
            Volumes.on(draft, id).stream().anyMatch(NodeVolume::isLatest)
                || draft
                    .tasksOnInOrder(id)
                    .anyMatch(
                        task -> task.occupiesNode() && Storage.mountsLocal(task.template().spec())))
        .sorted()
        .limit(NODES_MAX)
        .flatMap(id -> draft.nodes().find(id).stream())
        .forEach(node -> changes.add(new Change.PutNode(downLater(node, jump))));
    return changes;
  }

  private static Node downLater(Node node, Duration by) {
    Node.Status old = node.status();
    return node.withStatus(
        new Node.Status(
            old.state(), old.message(), old.addr(), old.since().plus(by), old.holdUntil()));
  }
}
