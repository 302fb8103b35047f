package dev.swarm.cli.sim;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * Checks that no move reads or replaces a copy that competes with the one that a replica uses. The
 * move would end the conflict without the operator's choice.
 */
record VolumeConflictInvariant(Simulation simulation) implements InvariantChecker.Invariant {
  static final String MOVED = "although that copy is in a conflict";

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (VolumeOperation move : VolumeOperations.all(after).toList()) {
      if (move.isTransferring()
          && !move.isExport()
          && VolumeOperations.find(before, move.id()).isEmpty()) {
        move.volumes().forEach(name -> check(before, after, move, name));
      }
    }
  }

  private void check(Snapshot before, Snapshot after, VolumeOperation move, String name) {
    for (NodeId node : List.of(move.source(), move.destination())) {
      if (competes(before, name, node) && competes(after, name, node)) {
        simulation.reportViolation("a move uses volume %s on %s %s".formatted(name, node, MOVED));
      }
    }
  }

  private static boolean competes(Snapshot state, String name, NodeId node) {
    NodeVolume copy = Volumes.find(state, name, node).orElse(null);
    if (copy == null || copy.state() != NodeVolume.State.FOUND) {
      return false;
    }
    return Volumes.named(state, name).stream()
        .filter(used -> used.isLatest() && state.nodes().contains(used.node()))
        .filter(used -> !Volumes.writers(state, used).isEmpty())
        .anyMatch(used -> used.mark().getDataId() == copy.mark().getDataId());
  }
}
