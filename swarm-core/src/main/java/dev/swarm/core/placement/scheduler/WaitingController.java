package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller that schedules pending tasks, one service at a time, using {@link Scheduler}. */
public final class WaitingController implements Controller<WaitingKey> {
  /** The work queue key for scheduling the pending tasks of one service. */
  public record WaitingKey(ServiceId service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "pending tasks of service "
          + snapshot.services().find(service).map(Service::name).orElse(service.value());
    }
  }

  @Override
  public Class<WaitingKey> keys() {
    return WaitingKey.class;
  }

  @Override
  public Stream<WaitingKey> all(Snapshot snapshot) {
    return snapshot.waiting().keys().stream().sorted().map(WaitingKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super WaitingKey> wake) {
    PlacementChanges.wake(now, delta, now.waiting(), id -> wake.accept(new WaitingKey(id)));
  }

  @Override
  public Plan reconcile(Snapshot snapshot, WaitingKey key, Instant now) {
    return Scheduler.reconcile(snapshot, key.service(), now);
  }
}
