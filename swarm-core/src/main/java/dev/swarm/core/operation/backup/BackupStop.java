package dev.swarm.core.operation.backup;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Optional;

/**
 * Stops the tasks of a group's volumes with the label {@code stop}, as an export does. The tasks
 * start again at the latest when the operation ends.
 */
public final class BackupStop {
  private final BackupSteps steps;
  private final NodeId node;
  private final List<String> names;
  private final String id;

  public BackupStop(BackupSteps steps, List<VolumeBackup> group) {
    this.steps = steps;
    node = new NodeId(group.getFirst().getNodeId());
    names =
        group.stream()
            .filter(volume -> volume.getMode() == VolumeBackup.Mode.STOP)
            .map(VolumeBackup::getName)
            .toList();
    id = steps.id() + "/" + NodeVolume.id(String.join(",", names), node);
  }

  public boolean isNeeded() {
    return !names.isEmpty();
  }

  /** Returns the record that stops the tasks, which the operator or a node failure can remove. */
  public Optional<VolumeOperation> freeze(Snapshot state) {
    return VolumeOperations.find(state, id);
  }

  /** Returns why the tasks cannot be stopped now. */
  public Optional<String> obstacle(Snapshot state) {
    return VolumeControl.obstacleToFreeze(state, names, node);
  }

  /** Changes nothing if there is an obstacle, such as an earlier leader's freeze. */
  public Decision<Snapshot> begin() {
    VolumeOperation freeze =
        VolumeOperation.of(id, names, node, NodeId.NONE, VolumeOperation.Phase.FROZEN);
    return steps.step((draft, context, operation) ->
        obstacle(draft).isPresent()
            ? List.of()
            : List.of(new Change.Put<>(StoredKinds.VOLUME_OPERATIONS, freeze)));
  }

  public Decision<Snapshot> end() {
    return steps.step((draft, context, operation) ->
        freeze(draft).isPresent()
            ? List.of(new Change.Remove(StoredKinds.VOLUME_OPERATIONS, id))
            : List.of());
  }
}
