package dev.swarm.core.report.health;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.operation.backup.NodeData;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the steps that replace a node that is permanently gone. Their order matters: a removal
 * gives up the node's data, and is refused for a manager. No other problem repeats these commands,
 * because a second restore would discard what was written after the first.
 */
final class LostNodeRemedy {
  private static final int NAMES_MAX = 5;

  private LostNodeRemedy() {}

  /** Returns the steps. {@code node} is the name or ID that selects the node in a command. */
  static String of(Snapshot state, String node, boolean manager, NodeData data) {
    List<String> steps = new ArrayList<>();
    for (NodeVolume copy : data.otherCopies()) {
      steps.add(
          "use the other copy of volume %2$s: run 'swarm volume resolve --keep %1$s %2$s'"
              .formatted(NodeNames.argument(state, copy.node()), copy.name()));
    }
    if (!data.restores().isEmpty()) {
      steps.add("restore its data: run " + restoreCommands(data.restores()));
    }
    if (manager) {
      steps.add("demote it: run 'swarm node demote %s'".formatted(node));
    }
    steps.add(
        data.unrestorable().isEmpty()
            ? "remove it: run 'swarm node rm %s'".formatted(node)
            : "remove it, which gives up its copy of %s: run 'swarm node rm %s'"
                .formatted(describe(data.unrestorable()), node));
    if (state.has(ClusterFeature.DATA_SAFETY) && !data.unrestorable().isEmpty()) {
      steps.add("follow 'swarm health' for the tasks that wait for that data");
    }
    if (manager) {
      steps.add("add a new manager");
    }
    return String.join("; then ", steps);
  }

  private static String restoreCommands(List<VolumeBackup> backups) {
    return backups.stream()
        .map(backup ->
            "'swarm volume restore %s' (backup of %s)"
                .formatted(
                    backup.getName(), Instant.ofEpochSecond(backup.getTakenAt().getSeconds())))
        .collect(Collectors.joining(" and "));
  }

  private static String describe(List<String> names) {
    String first =
        names.stream().limit(NAMES_MAX).map(HostData::describe).collect(Collectors.joining(", "));
    return names.size() > NAMES_MAX
        ? "%s and %d more".formatted(first, names.size() - NAMES_MAX)
        : first;
  }
}
