package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.csi.ClusterVolumeController;
import dev.swarm.core.data.volume.VolumeEvents;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.PlacementRuleChanges;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.NodeLoad;
import dev.swarm.core.store.NodeTasks;
import dev.swarm.core.store.SidecarChanges;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the services whose unplaced tasks may fit on a node after a state change. */
public final class PlacementChanges {
  private final Snapshot now;
  private final Table<ServiceId, ?> services;
  private final Consumer<ServiceId> wake;

  /** The nodes that changed or gained capacity. */
  private final Map<NodeId, NodeTasks> changedNodes = new HashMap<>();

  private boolean nodeChanged;
  private boolean addressReleased;
  private boolean volumesChanged;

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
    volumesChanged = VolumeEvents.mayPlace(now, delta) || ClusterVolumeController.mayPlace(delta);
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        addNode(changed.latest().id());
        nodeChanged = true;
      }
      wakeIfReturned(changed);
    }
    if (!delta.nodes().isEmpty()) {
      DataPathRule.of(now).soleIsolatedNode().ifPresent(node -> addNode(node.id()));
    }
    delta.services().forEach(changed -> ifListed(changed.latest().id()));
    delta.tasks().forEach(this::onTask);
    SidecarChanges.services(now, delta).forEach(this::ifListed);
    PlacementRuleChanges.changedNodes(now, delta).forEach(this::addNode);
    if (AddressReleaseDetector.anyIn(delta)) {
      // An address helps on every node, but not a task that fits nowhere for another reason.
      now.nodes().keys().forEach(this::addNode);
      addressReleased = true;
    }
    boolean all =
        RouteChanges.anyIn(delta)
            || DataPathRule.isChangedBy(delta)
            || PlacementRuleChanges.affectsAllNodes(now, delta);
    if (!all && !volumesChanged && changedNodes.isEmpty()) {
      return;
    }
    List<ServiceId> affected = new ArrayList<>();
    for (ServiceId id : services.keys()) {
      if (all || mayFit(id)) {
        affected.add(id);
      }
    }
    affected.sort(null);
    affected.forEach(wake);
  }

  /** A node's return outdates the errors of its tasks' replacements, even if it takes no tasks. */
  private void wakeIfReturned(Changed<Node> changed) {
    Node node = changed.latest();
    if (node.isReady()
        && changed
            .before()
            .filter(old -> old.status().since().isBefore(node.status().since()))
            .isPresent()) {
      NodeLoad load = now.tasksOn(node.id()).load();
      services.keys().stream().filter(id -> load.activeOf(id) > 0).sorted().forEach(wake);
    }
  }

  private void addNode(NodeId node) {
    changedNodes.computeIfAbsent(node, now::tasksOn);
  }

  private void onTask(Changed<Task> changed) {
    Task before = changed.before().orElse(null);
    Task after = changed.after().orElse(null);
    boolean left = Delta.leftItsNode(changed);
    if (left) {
      addNode(changed.latest().node());
      // A new service may wait for the tasks of a removed one.
      now.serviceNamed(changed.latest().template().service().getName())
          .ifPresent(service -> ifListed(service.id()));
    }
    if (after == null || left || startsWaiting(before, after) || stopsCounting(before, after)) {
      ifListed(changed.latest().serviceId());
    }
  }

  private static boolean startsWaiting(@Nullable Task before, Task after) {
    return after.isUnscheduled() && (before == null || !before.isUnscheduled());
  }

  /** Whether the task stopped counting towards its service's per-node replica limit. */
  private static boolean stopsCounting(@Nullable Task before, Task after) {
    return before != null && before.isRunnable() && !after.isRunnable();
  }

  /** Whether a task of the service may now fit on a node. */
  private boolean mayFit(ServiceId id) {
    Service service = now.services().get(id);
    return service != null
        && (hasOutdatedTasks(id)
            || service.stable().isPresent()
            || Sidecars.isSidecar(service)
            || !Sidecars.of(now, service).isEmpty()
            || (volumesChanged && service.template().spec().getContainer().getMountsCount() > 0)
            || (nodeChanged && VolumeEvents.mayBeTiedToNode(now, service))
            || (addressReleased && !VolumeEvents.lacksOnlyASuitableNode(now, service))
            || couldTake(service));
  }

  /** Checks the constraints first, because setting up all filters costs several times as much. */
  private boolean couldTake(Service service) {
    for (NodeTasks tasks : changedNodes.values()) {
      Node node = tasks.node();
      if (node != null && node.isReady() && Filters.select(node, service.template().policy())) {
        return Filters.couldTake(now, changedNodes.values(), service);
      }
    }
    return false;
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
}
