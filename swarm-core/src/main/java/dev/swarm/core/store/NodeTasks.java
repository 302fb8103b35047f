package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The index entry of one node: its tasks, their resource use and recent task failures.
 *
 * @param node included so that a scan of nodes and their load needs only one table; null if the
 *     node was removed and tasks remain
 * @param failures newest last, at most {@link #FAILURES_MAX}
 */
public record NodeTasks(
    @Nullable Node node, Table<TaskId, TaskId> tasks, NodeLoad load, List<Failure> failures) {
  private static final int FAILURES_MAX = 16;

  /** The scheduler avoids a node after this many failures of a service version in five minutes. */
  private static final int FAILURES_TOLERATED_MAX = 5;

  private static final Duration FAILURES_WINDOW = Duration.ofMinutes(5);

  public static final NodeTasks EMPTY =
      new NodeTasks(null, Table.empty(), NodeLoad.NONE, List.of());

  /** The time at which a task of one service version failed or was rejected on a node. */
  public record Failure(ServiceId service, long specVersion, Instant at) {}

  static List<Failure> withFailure(List<Failure> failures, Task task, Instant at) {
    List<Failure> grown = new ArrayList<>(failures);
    grown.add(new Failure(task.serviceId(), task.template().specVersion(), at));
    int from = Math.max(0, grown.size() - FAILURES_MAX);
    return List.copyOf(grown.subList(from, grown.size()));
  }

  /**
   * Whether tasks of the given service and spec version failed on this node at least five times in
   * the last five minutes.
   */
  public boolean isFailing(ServiceId service, long specVersion, Instant now) {
    if (failures.size() < FAILURES_TOLERATED_MAX) {
      return false;
    }
    Instant oldest = now.minus(FAILURES_WINDOW);
    return failures.stream()
            .filter(f ->
                f.service.equals(service) && f.specVersion == specVersion && f.at.isAfter(oldest))
            .count()
        >= FAILURES_TOLERATED_MAX;
  }
}
