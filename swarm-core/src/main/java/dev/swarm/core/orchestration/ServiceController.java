package dev.swarm.core.orchestration;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.SidecarChanges;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The controller that scales services and runs their rolling updates and moves. */
public final class ServiceController implements Controller<ServiceKey> {
  /**
   * The work queue key for scaling or updating one service, or for removing a deleted service's
   * tasks.
   */
  public record ServiceKey(ServiceId service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return describe(snapshot, service);
    }

    static String describe(Snapshot snapshot, ServiceId service) {
      return "service "
          + snapshot.services().find(service).map(Service::name).orElse(service.value());
    }
  }

  @Override
  public Class<ServiceKey> keys() {
    return ServiceKey.class;
  }

  @Override
  public Stream<ServiceKey> all(Snapshot snapshot) {
    return services(snapshot).map(ServiceKey::new);
  }

  /** Returns all services, including removed ones that still have tasks. */
  static Stream<ServiceId> services(Snapshot snapshot) {
    return Stream.concat(snapshot.services().keys().stream(), snapshot.tasksOf().keys().stream())
        .sorted()
        .distinct();
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super ServiceKey> wake) {
    for (Changed<Service> changed : delta.services()) {
      wake.accept(new ServiceKey(changed.latest().id()));
    }
    if (OversizedServices.areConcernedBy(now, delta)) {
      all(now).forEach(wake);
    }
    SidecarChanges.services(now, delta).forEach(service -> wake.accept(new ServiceKey(service)));
    delta.moves().forEach(service -> wake.accept(new ServiceKey(service)));
    if (delta.nodes().stream().anyMatch(ServiceController::changesDrain)) {
      wakeUpdating(now, now.tasksOf().keys(), wake);
    }
    // The nodes and other services' moves decide whether a move gives up on a pending replacement.
    if (!delta.moves().isEmpty() || delta.nodes().stream().anyMatch(Delta::concernsTasks)) {
      wakeUpdating(now, now.waiting().keys(), wake);
    }
    // An update treats slots on Down nodes differently.
    if (delta.massReceded() || delta.nodes().stream().anyMatch(ServiceController::changesDown)) {
      wakeUpdating(now, now.globals().keys(), wake);
    }
    // An update skips a global service's slots on nodes that are not active.
    if (delta.nodes().stream().anyMatch(ServiceController::changesAvailability)) {
      now.globals().keys().stream()
          .filter(id -> isUpdating(now, id) || !now.tasksOf(id).outdated().isEmpty())
          .sorted()
          .map(ServiceKey::new)
          .forEach(wake);
    }
    for (Changed<Node> changed : delta.nodes()) {
      if (changesDown(changed) || changesAvailability(changed)) {
        wakeUpdating(now, now.tasksOn(changed.latest().id()).load().perService().keys(), wake);
      }
    }
    for (Changed<Task> changed : delta.tasks()) {
      // The slot controller removes the tasks of a removed service.
      Service service = now.services().get(changed.latest().serviceId());
      boolean moves = service != null && !now.tasksOf(service.id()).moves().isEmpty();
      if (moves || DrainPolicy.endsAwaitedJob(now, changed)) {
        DrainPolicy.servicesWaitingFor(now, changed).map(ServiceKey::new).forEach(wake);
      }
      if (service != null
          && (moves
              || service.isUpdating()
              || mayStartAnother(changed)
              || leftItsSlotVacant(now, service, changed))) {
        wake.accept(new ServiceKey(service.id()));
      }
    }
  }

  private static boolean changesDrain(Changed<Node> changed) {
    return !changed
        .before()
        .flatMap(DrainPolicy::of)
        .equals(changed.after().flatMap(DrainPolicy::of));
  }

  /** Whether the node or its container engine went down or returned. */
  static boolean changesDown(Changed<Node> changed) {
    return changes(changed, Node::isDown) || changes(changed, Node::lacksItsEngine);
  }

  private static boolean changes(Changed<Node> changed, Predicate<Node> condition) {
    return changed.before().filter(condition).isPresent()
        != changed.after().filter(condition).isPresent();
  }

  private static boolean changesAvailability(Changed<Node> changed) {
    return availability(changed.before()) != availability(changed.after());
  }

  private static NodeSpec.Availability availability(Optional<Node> node) {
    return node.map(found -> found.spec().getAvailability()).orElse(NodeSpec.Availability.ACTIVE);
  }

  private static void wakeUpdating(
      Snapshot now, Collection<ServiceId> services, Consumer<? super ServiceKey> wake) {
    services.stream().filter(id -> isUpdating(now, id)).sorted().map(ServiceKey::new).forEach(wake);
  }

  /** Whether the change left a replica without a runnable task, so that it may need a new one. */
  private static boolean leftItsSlotVacant(Snapshot now, Service service, Changed<Task> changed) {
    Task task = changed.latest();
    boolean deleted = changed.after().isEmpty();
    boolean stopped =
        changed.before().isPresent()
            && changed.before().get().isRunnable()
            && (deleted || !task.isRunnable());
    if (!stopped && !deleted) {
      return false;
    }
    ServiceTasks left = now.tasksOf(service.id());
    if (stopped && !left.runnable().contains(task.slot())) {
      return true;
    }
    // A task that ended permanently fills its slot until it is deleted. After a scale-down, the
    // remaining slots are filled, so deleting the surplus tasks needs no pass over the service.
    boolean filled =
        service.mode() instanceof ServiceMode.Replicated(int replicas)
            && !Sidecars.isSidecar(service)
            && left.runnable().size() >= replicas + service.canaries().size();
    return deleted && !filled && !left.slots().contains(task.slot());
  }

  /**
   * Whether a job's task stopped occupying its node, so that the job's concurrency limit may allow
   * another task.
   */
  private static boolean mayStartAnother(Changed<Task> changed) {
    return changed.latest().template().jobIteration().isPresent() && Delta.leftItsNode(changed);
  }

  private static boolean isUpdating(Snapshot now, ServiceId id) {
    Service service = now.services().get(id);
    return service != null && (service.isUpdating() || !now.tasksOf(id).moves().isEmpty());
  }

  @Override
  public Plan reconcile(Snapshot snapshot, ServiceKey key, Instant now) {
    return ServiceReconciler.reconcile(snapshot, key.service(), now);
  }
}
