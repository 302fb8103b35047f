package dev.swarm.core.orchestration;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.orchestration.RescheduleController.RescheduleKey;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.placement.scheduler.PlacementChanges;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that moves replicas off Down nodes, one service at a time, using {@link
 * Rescheduler}.
 */
public final class RescheduleController implements Controller<RescheduleKey> {
  /** The work queue key for a service's replicas on Down nodes. */
  public record RescheduleKey(ServiceId service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "rescheduling from Down nodes for " + ServiceKey.describe(snapshot, service);
    }
  }

  @Override
  public Class<RescheduleKey> keys() {
    return RescheduleKey.class;
  }

  @Override
  public Stream<RescheduleKey> all(Snapshot snapshot) {
    return snapshot.onDownNodes().keys().stream().sorted().map(RescheduleKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super RescheduleKey> wake) {
    if (now.onDownNodes().isEmpty()) {
      return;
    }
    Consumer<ServiceId> ifAffected =
        service -> {
          if (now.onDownNodes().contains(service)) {
            wake.accept(new RescheduleKey(service));
          }
        };
    if (delta.massReceded()) {
      all(now).forEach(wake);
    }
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        now.tasksOn(changed.latest().id()).load().perService().keys().stream()
            .sorted()
            .forEach(ifAffected);
      }
    }
    for (Changed<Task> changed : delta.tasks()) {
      if (!changed.latest().isRunnable() || EngineOutage.isDownOrReleased(now, changed.latest())) {
        ifAffected.accept(changed.latest().serviceId());
      }
    }
    PlacementChanges.wake(now, delta, now.onDownNodes(), ifAffected);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, RescheduleKey key, Instant now) {
    return Rescheduler.reconcile(snapshot, key.service(), now);
  }
}
