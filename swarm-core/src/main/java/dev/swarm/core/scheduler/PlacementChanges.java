package dev.swarm.core.scheduler;

import dev.swarm.core.allocator.EncryptionSupport;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.function.Consumer;

/** Finds the services whose unplaced tasks may fit on a node after a state change. */
public final class PlacementChanges {
  private final Snapshot now;
  private final Table<ServiceId, ?> services;
  private final Consumer<ServiceId> wake;

  private PlacementChanges(Snapshot now, Table<ServiceId, ?> services, Consumer<ServiceId> wake) {
    this.now = now;
    this.services = services;
    this.wake = wake;
  }

  /**
   * Reports the services to schedule again.
   *
   * @param now the state after the change
   * @param services the services that have a task to place
   */
  public static void wake(
      Snapshot now, Delta delta, Table<ServiceId, ?> services, Consumer<ServiceId> wake) {
    if (!services.isEmpty()) {
      new PlacementChanges(now, services, wake).on(delta);
    }
  }

  private void on(Delta delta) {
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        changed.after().ifPresent(this::wakeServicesThatFit);
        withLocalVolumes();
      }
    }
    delta.services().forEach(changed -> ifListed(changed.latest().id()));
    delta.tasks().forEach(this::onTask);
    if (AddressReleaseDetector.anyIn(delta) || EncryptionSupport.isExtendedBy(delta)) {
      inOrder().forEach(wake);
    }
  }

  private void onTask(Changed<Task> changed) {
    boolean waited = changed.before().filter(Task::isUnscheduled).isPresent();
    boolean waits = changed.after().filter(Task::isUnscheduled).isPresent();
    boolean left = Delta.leftItsNode(changed);
    if ((waits && !waited) || left || stoppedBeingRunnable(changed) || changed.after().isEmpty()) {
      ifListed(changed.latest().serviceId());
    }
    if (left) {
      now.nodes().find(changed.latest().node()).ifPresent(this::wakeServicesThatFit);
    }
  }

  /** Whether the task stopped counting towards its service's per-node replica limit. */
  private static boolean stoppedBeingRunnable(Changed<Task> changed) {
    return changed.before().filter(Task::isRunnable).isPresent()
        && changed.after().filter(Task::isRunnable).isEmpty();
  }

  private void wakeServicesThatFit(Node node) {
    var tasks = now.tasksOn(node.id());
    for (ServiceId id : inOrder()) {
      Service service = now.services().get(id);
      if (service != null && (hasOutdatedTasks(id) || Filters.couldTake(node, tasks, service))) {
        wake.accept(id);
      }
    }
  }

  /**
   * Requeues services that may use node-local volumes, since their tasks may now be free to move.
   */
  private void withLocalVolumes() {
    for (ServiceId id : inOrder()) {
      Service service = now.services().get(id);
      if (service != null
          && (hasOutdatedTasks(id) || Storage.of(service.spec().getTask()) == Storage.LOCAL)) {
        wake.accept(id);
      }
    }
  }

  /** Whether the service has tasks of an older spec, whose requirements may differ. */
  private boolean hasOutdatedTasks(ServiceId id) {
    return !now.tasksOf(id).outdated().isEmpty();
  }

  private void ifListed(ServiceId id) {
    if (services.contains(id)) {
      wake.accept(id);
    }
  }

  private List<ServiceId> inOrder() {
    return services.keys().stream().sorted().toList();
  }
}
