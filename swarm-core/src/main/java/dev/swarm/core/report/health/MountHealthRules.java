package dev.swarm.core.report.health;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports each service whose tasks wait for a mount that does not answer. */
final class MountHealthRules {
  private record Wait(String node, String mounts) {}

  private MountHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    Map<String, List<Wait>> byService = new TreeMap<>();
    state.tasks().stream()
        .forEach(task -> {
          if (TaskReason.of(task) instanceof TaskReason.AwaitsMount(String mounts)
              && isCurrent(state, task)) {
            byService
                .computeIfAbsent(task.template().service().getName(), name -> new ArrayList<>())
                .add(new Wait(NodeNames.distinct(state, task.node()), Printable.of(mounts)));
          }
        });
    byService.forEach((service, waits) -> report(service, waits, problems));
  }

  /**
   * Whether the task's wait is worth reporting. It is not if the task has ended, or if its node is
   * Down or lacks its engine, which is reported as the node's problem.
   */
  private static boolean isCurrent(Snapshot state, Task task) {
    return task.occupiesNode()
        && state
            .nodes()
            .find(task.node())
            .filter(node -> !node.isDown() && !node.lacksItsEngine())
            .isPresent();
  }

  private static void report(String service, List<Wait> waits, ProblemList problems) {
    waits.sort(Comparator.comparing(Wait::node).thenComparing(Wait::mounts));
    Wait first = waits.getFirst();
    problems.add(
        ProblemKind.MOUNT_STUCK,
        service,
        "service %s waits for the mount of %s on node %s%s"
            .formatted(
                service,
                first.mounts(),
                first.node(),
                waits.size() > 1 ? " (%d tasks wait)".formatted(waits.size()) : ""),
        "check the file server or the volume plugin from that node; the task continues when the"
            + " mount answers");
  }
}
