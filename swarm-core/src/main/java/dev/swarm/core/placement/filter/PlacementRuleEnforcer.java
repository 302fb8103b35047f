package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides whether a task must leave its node because of a {@code --conflicts} or {@code --with}
 * rule. That happens when a rule is added to a running service, or the service named by {@code
 * --with} leaves the node.
 */
public final class PlacementRuleEnforcer {
  private static final Comparator<Task> BY_AGE =
      Comparator.comparingLong((Task task) -> task.meta().createdAtMillis())
          .thenComparing(Task::id);

  private PlacementRuleEnforcer() {}

  /** Returns the rule that evicts {@code task}, a runnable task of {@code service} on the node. */
  public static Optional<String> brokenRule(
      Snapshot snapshot, Service service, Task task, Node node) {
    // The rules are checked again if a Down node returns.
    if (snapshot.placementRules().isEmpty() || node.isDown()) {
      return Optional.empty();
    }
    if (!task.occupiesNode()) {
      // A global service skips the node instead of keeping a pending task for it. While the slot's
      // old task stays, an update would only create the pending task again.
      boolean skips =
          task.slot() instanceof Slot.OnNode
              && snapshot.tasksOn(node.id()).load().activeOf(service.id()) == 0;
      Neighbors neighbors = skips ? Neighbors.of(snapshot, service) : Neighbors.NONE;
      return neighbors.conflictOn(node.id()).or(() -> neighbors.missingOn(node.id()));
    }
    PlacementRules rules = Neighbors.rulesOf(snapshot, service.id());
    if (rules.isEmpty()) {
      return Optional.empty();
    }
    return conflict(snapshot, rules, task).or(() -> missing(snapshot, rules, node.id()));
  }

  /** The task whose service has the rule leaves. If both services have one, the newer leaves. */
  private static Optional<String> conflict(Snapshot snapshot, PlacementRules rules, Task task) {
    if (rules.conflicts().isEmpty()) {
      return Optional.empty();
    }
    return Neighbors.tasksOn(snapshot, task.node())
        .filter(other -> other.isRunnable() && other.occupiesNode() && !sameReplica(task, other))
        .filter(other -> BY_AGE.compare(task, other) > 0 || !avoids(snapshot, other, task))
        .flatMap(other -> rules.patternMatching(Neighbors.serviceOf(snapshot, other)).stream())
        .min(Comparator.naturalOrder())
        .map(glob -> "--conflicts " + glob);
  }

  private static boolean sameReplica(Task a, Task b) {
    return a.serviceId().equals(b.serviceId()) && a.slot().equals(b.slot());
  }

  private static boolean avoids(Snapshot snapshot, Task holder, Task avoided) {
    return Neighbors.rulesOf(snapshot, holder.serviceId())
        .patternMatching(Neighbors.serviceOf(snapshot, avoided))
        .isPresent();
  }

  private static Optional<String> missing(Snapshot snapshot, PlacementRules rules, NodeId node) {
    return rules.with().stream()
        .filter(entry -> !isOrMayReturn(snapshot, Neighbors.target(snapshot, rules, entry), node))
        .findFirst()
        .map(entry -> "--with " + entry);
  }

  /**
   * Whether {@code target} has a task on the node, or had one whose replacement is not assigned
   * yet. Without the second case, every restart of the target would restart its followers.
   */
  private static boolean isOrMayReturn(Snapshot snapshot, ServiceId target, NodeId node) {
    return !target.isNone()
        && (snapshot.tasksOn(node).load().activeOf(target) > 0
            || Neighbors.tasksOn(snapshot, node)
                .filter(task -> task.serviceId().equals(target))
                .flatMap(task -> snapshot.tasksIn(target, task.slot()).stream())
                .filter(task -> task.isRunnable() && !Neighbors.isCompletedJob(task))
                .anyMatch(task -> task.node().isNone() || task.node().equals(node)));
  }
}
