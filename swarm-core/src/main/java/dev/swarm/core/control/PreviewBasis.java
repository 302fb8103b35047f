package dev.swarm.core.control;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKind;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state in which the leader has checked a confirmed request. The check runs off the control
 * loop, so the state may have changed by the time that the request is decided.
 */
public record PreviewBasis(Snapshot checked) {
  /** The stored kinds that say where data is, and who writes it. */
  private static final List<StoredKind<?>> DATA =
      List.of(
          StoredKinds.VOLUMES,
          StoredKinds.VOLUME_WRITERS,
          StoredKinds.VOLUME_OPERATIONS,
          StoredKinds.HOST_PATHS,
          StoredKinds.PATH_HOMES,
          StoredKinds.CLUSTER_VOLUMES);

  private record Placement(ServiceId service, Slot slot, NodeId node) {}

  /**
   * Whether the check still holds for a request that makes {@code changes} to {@code now}. Only the
   * tasks of the changed nodes and services count, because some task changes at any time in a large
   * swarm.
   */
  public boolean holdsIn(Snapshot now, List<Change> changes) {
    return areAlike(checked.nodes(), now.nodes(), PreviewBasis::isAlike)
        && areAlike(checked.services(), now.services(), PreviewBasis::isAlike)
        && DATA.stream().allMatch(kind -> isUnchanged(kind, now))
        && changes.stream()
            .allMatch(change -> placements(checked, change).equals(placements(now, change)));
  }

  private <T> boolean isUnchanged(StoredKind<T> kind, Snapshot now) {
    return areAlike(checked.table(kind), now.table(kind), Object::equals);
  }

  private static boolean isAlike(Node before, Node after) {
    return before.spec().equals(after.spec())
        && before.role() == after.role()
        && before.status().state() == after.status().state();
  }

  private static boolean isAlike(Service before, Service after) {
    return before.spec().equals(after.spec());
  }

  private static <K, V> boolean areAlike(
      Table<K, V> before, Table<K, V> after, BiPredicate<V, V> alike) {
    if (before.equals(after)) {
      return true;
    }
    for (Map.Entry<K, V> old : before.entries()) {
      V current = after.get(old.getKey());
      if (current == null || !alike.test(old.getValue(), current)) {
        return false;
      }
    }
    return before.size() == after.size();
  }

  private static Set<Placement> placements(Snapshot state, Change change) {
    Stream<Task> tasks =
        switch (change) {
          case Change.PutNode(Node node) -> state.tasksOnInOrder(node.id());
          case Change.PutService(Service service) -> tasksOf(state, service.id());
          case Change.RemoveService(ServiceId service) -> tasksOf(state, service);
          default -> Stream.empty();
        };
    return tasks
        .filter(Task::isRunnable)
        .map(task -> new Placement(task.serviceId(), task.slot(), task.node()))
        .collect(Collectors.toSet());
  }

  private static Stream<Task> tasksOf(Snapshot state, ServiceId service) {
    return state.tasksOf(service).runnable().stream()
        .flatMap(slot -> state.tasksIn(service, slot).stream());
  }
}
