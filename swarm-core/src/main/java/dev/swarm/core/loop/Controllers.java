package dev.swarm.core.loop;

import dev.swarm.core.control.declaration.DeclarationController;
import dev.swarm.core.data.csi.ClusterVolumeController;
import dev.swarm.core.data.volume.PathHomeController;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.network.allocator.AttachmentController;
import dev.swarm.core.network.allocator.BootstrapKeyController;
import dev.swarm.core.operation.deploy.DeployController;
import dev.swarm.core.operation.image.PushedImageCollector;
import dev.swarm.core.orchestration.CanaryController;
import dev.swarm.core.orchestration.NodeController;
import dev.swarm.core.orchestration.RescheduleController;
import dev.swarm.core.orchestration.ScheduleController;
import dev.swarm.core.orchestration.ServiceController;
import dev.swarm.core.orchestration.SlotController;
import dev.swarm.core.orchestration.bootstrap.GoneNodeController;
import dev.swarm.core.orchestration.move.VolumeMoveController;
import dev.swarm.core.orchestration.rebalance.AutoRebalanceController;
import dev.swarm.core.placement.scheduler.WaitingController;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Passes each object that the leader must reconcile, such as a service or a node, to the controller
 * for its type.
 */
public final class Controllers implements Rules {
  /** All production controllers, in the order in which a new leader first runs them. */
  public static final Controllers ALL =
      new Controllers(
          List.of(
              new BootstrapKeyController(),
              new PathHomeController(),
              new NodeController(),
              new GoneNodeController(),
              new DeclarationController(),
              new ScheduleController(),
              new ServiceController(),
              new CanaryController(),
              new SlotController(),
              new WaitingController(),
              new RescheduleController(),
              new AutoRebalanceController(),
              new VolumeMoveController(),
              new ClusterVolumeController(),
              new AttachmentController(),
              new PushedImageCollector(),
              new DeployController()));

  private final List<Controller<?>> list;
  private final Map<Class<?>, Controller<?>> byKey = new HashMap<>();

  public Controllers(List<Controller<?>> list) {
    this.list = List.copyOf(list);
    for (Controller<?> controller : list) {
      if (byKey.put(controller.keys(), controller) != null) {
        throw new IllegalArgumentException(
            "two controllers are registered for the reconcile key type " + controller.keys());
      }
    }
  }

  /** Returns a copy in which {@code replacement} handles its keys. */
  public Controllers with(Controller<?> replacement) {
    return new Controllers(
        list.stream()
            .<Controller<?>>map(one -> one.keys().equals(replacement.keys()) ? replacement : one)
            .toList());
  }

  /** Returns a copy in which a new leader runs {@code first} before the others. */
  public Controllers startingWith(Controller<?> first) {
    return new Controllers(Stream.concat(Stream.<Controller<?>>of(first), list.stream()).toList());
  }

  public List<Controller<?>> list() {
    return list;
  }

  boolean handles(Key key) {
    return byKey.containsKey(key.getClass());
  }

  @Override
  public Stream<Key> all(Snapshot snapshot) {
    return list.stream().flatMap(controller -> controller.all(snapshot));
  }

  /**
   * Whether this change ends the orchestration pause that follows a restore from backup, so that
   * every object must be reconciled.
   */
  private static boolean hasResumed(Delta.Changed<Cluster> changed) {
    return changed.before().filter(Cluster::holdsStill).isPresent()
        && changed.after().filter(Cluster::holdsStill).isEmpty();
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
    if (delta.clusters().stream().anyMatch(Controllers::hasResumed)) {
      all(now).forEach(wake);
      return;
    }
    for (Controller<?> controller : list) {
      controller.wake(now, delta, wake);
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
    if (snapshot.holdsStill()) {
      return Plan.NOTHING;
    }
    Controller<?> controller = byKey.get(key.getClass());
    if (controller == null) {
      throw new IllegalArgumentException(
          "no controller is registered for the reconcile key " + key);
    }
    return SystemServicePriority.apply(snapshot, reconcile(controller, snapshot, key, now), now);
  }

  private static <K extends Key> Plan reconcile(
      Controller<K> controller, Snapshot snapshot, Key key, Instant now) {
    return controller.reconcile(snapshot, controller.keys().cast(key), now);
  }
}
