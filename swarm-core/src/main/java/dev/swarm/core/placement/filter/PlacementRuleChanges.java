package dev.swarm.core.placement.filter;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Annotations;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the nodes on which a state change may have changed the result of a placement rule. */
public final class PlacementRuleChanges {
  private PlacementRuleChanges() {}

  /** Whether the change edited a rule, or changed which services the rules refer to. */
  public static boolean affectsAllNodes(Snapshot now, Delta delta) {
    for (Changed<Service> changed : delta.services()) {
      if (editsRules(now, changed)
          || editsConstraints(now, changed)
          || addsOrRemovesTarget(now, changed)) {
        return true;
      }
    }
    return false;
  }

  private static boolean editsRules(Snapshot now, Changed<Service> changed) {
    if (changed.before().isEmpty()) {
      return false; // a new service has no tasks yet
    }
    Annotations before = changed.before().get().spec().getAnnotations();
    Annotations after =
        changed
            .after()
            .map(service -> service.spec().getAnnotations())
            .orElse(Annotations.getDefaultInstance());
    return !before.equals(after)
        && (!PlacementRules.of(before).equals(PlacementRules.of(after))
            || (changed.after().isPresent()
                && !now.placementRules().isEmpty()
                && !PlacementRules.stackOf(before).equals(PlacementRules.stackOf(after))));
  }

  /** A pending task keeps its last node from conflicting services only while it may run there. */
  private static boolean editsConstraints(Snapshot now, Changed<Service> changed) {
    if (now.placementRules().isEmpty() || changed.before().isEmpty()) {
      return false;
    }
    TaskPolicy before = changed.before().get().template().policy();
    TaskPolicy after = changed.latest().template().policy();
    return !before.constraints().equals(after.constraints())
        || !before.platforms().equals(after.platforms())
        || !before.runtime().equals(after.runtime());
  }

  private static boolean addsOrRemovesTarget(Snapshot now, Changed<Service> changed) {
    if (now.placementRules().isEmpty()
        || (changed.before().isPresent() && changed.after().isPresent())) {
      return false;
    }
    String name = changed.latest().name();
    return now.placementRules().stream()
        .anyMatch(rules ->
            rules.with().stream()
                .anyMatch(entry -> rules.resolve(entry, name::equals).equals(name)));
  }

  /** Returns the nodes on which a task of a service that some rule concerns came or went. */
  public static Set<NodeId> changedNodes(Snapshot now, Delta delta) {
    if (now.placementRules().isEmpty()) {
      return Set.of();
    }
    Map<ServiceId, Boolean> concerned = new HashMap<>();
    // The replica's earlier nodes count too: it keeps them until it is assigned again.
    return moves(delta)
        .filter(task -> concerned.computeIfAbsent(task.serviceId(), key -> isConcerned(now, task)))
        .flatMap(task ->
            Stream.concat(Stream.of(task), now.tasksIn(task.serviceId(), task.slot()).stream()))
        .map(Task::node)
        .filter(node -> !node.isNone())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean isConcerned(Snapshot now, Task task) {
    Annotations service = Neighbors.serviceOf(now, task);
    return now.placementRules().contains(task.serviceId())
        || now.placementRules().stream()
            .anyMatch(rules ->
                rules.patternMatching(service).isPresent()
                    || Neighbors.targets(now, rules).anyMatch(task.serviceId()::equals));
  }

  /** Reports the slots whose tasks may now break a rule, or may now be created. */
  public static void forEachSlot(Snapshot now, Delta delta, BiConsumer<ServiceId, Slot> wake) {
    if (affectsAllNodes(now, delta)) {
      for (ServiceId holder : sorted(now.placementRules().keys().stream())) {
        sorted(now.tasksOf(holder).runnable().keys().stream())
            .forEach(slot -> wake.accept(holder, slot));
      }
      wakeGlobals(now, sorted(now.nodes().keys().stream()), wake);
    } else if (!now.placementRules().isEmpty()) {
      Set<NodeId> nodes = changedNodes(now, delta);
      for (NodeId node : nodes) {
        now.tasksOnInOrder(node)
            .filter(task -> task.isRunnable() && now.placementRules().contains(task.serviceId()))
            .forEach(task -> wake.accept(task.serviceId(), task.slot()));
      }
      wakeGlobals(now, nodes, wake);
    }
  }

  private static void wakeGlobals(
      Snapshot now, Set<NodeId> nodes, BiConsumer<ServiceId, Slot> wake) {
    if (nodes.isEmpty()) {
      return;
    }
    for (ServiceId global : sorted(now.globals().keys().stream())) {
      nodes.forEach(node -> wake.accept(global, new Slot.OnNode(node)));
    }
  }

  private static <T extends Comparable<T>> Set<T> sorted(Stream<T> items) {
    return items.collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the tasks that were created, assigned, marked for shutdown, ended or deleted. */
  private static Stream<Task> moves(Delta delta) {
    return delta.tasks().stream().filter(PlacementRuleChanges::isMove).map(Changed::latest);
  }

  private static boolean isMove(Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return true;
    }
    Task before = changed.before().get();
    Task after = changed.after().get();
    return before.occupiesNode() != after.occupiesNode()
        || before.isRunnable() != after.isRunnable();
  }
}
