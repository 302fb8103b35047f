package dev.swarm.cli.sim;

import dev.swarm.core.control.declaration.DeclarationController.DeclaredKey;
import dev.swarm.core.data.volume.PathHomeController.HomeKey;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.operation.deploy.DeployController;
import dev.swarm.core.operation.image.PushedImageCollector;
import dev.swarm.core.orchestration.CanaryController.CanaryKey;
import dev.swarm.core.orchestration.ScheduleController.ScheduleKey;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.orchestration.rebalance.AutoRebalanceController.RebalanceKey;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Injects exceptions into one part of the manager's control loop until the test disables it. */
final class ExceptionInjector {
  /** One in this many request decisions or draft updates throws. */
  private static final int ONE_IN = 4;

  private final String where;
  private final Optional<Class<? extends Key>> keys;
  private final boolean inDecisions;
  private final boolean inApply;
  private boolean healed;
  private long asked;
  private long thrown;

  private ExceptionInjector(
      String where, Optional<Class<? extends Key>> keys, boolean inDecisions, boolean inApply) {
    this.where = where;
    this.keys = keys;
    this.inDecisions = inDecisions;
    this.inApply = inApply;
  }

  /** Throws in the controller for these keys; for per-service keys, for about half the services. */
  static ExceptionInjector in(Class<? extends Key> keys) {
    return new ExceptionInjector(keys.getSimpleName(), Optional.of(keys), false, false);
  }

  /** Throws while a request from a user, a node or the manager itself is decided. */
  static ExceptionInjector inDecisions() {
    return new ExceptionInjector("decisions", Optional.empty(), true, false);
  }

  /** Throws while changes are applied to the draft (the uncommitted state). */
  static ExceptionInjector inApply() {
    return new ExceptionInjector("apply", Optional.empty(), false, true);
  }

  void disable() {
    healed = true;
  }

  long thrown() {
    return thrown;
  }

  /** Returns whether the injected exception may keep that service from converging. */
  boolean affects(ServiceId service) {
    return keys.isPresent() && Math.floorMod(service.value().hashCode(), 2) == 0;
  }

  private void failPeriodically() {
    if (!healed && ++asked % ONE_IN == 0) {
      fail();
    }
  }

  private void fail() {
    thrown++;
    throw new IllegalStateException("planted in " + where);
  }

  private boolean hits(Key key) {
    if (healed || keys.isEmpty() || !keys.get().isInstance(key)) {
      return false;
    }
    return switch (key) {
      case ServiceKey of -> affects(of.service());
      case SlotKey of -> affects(of.service());
      case WaitingKey of -> affects(of.service());
      default -> true;
    };
  }

  Rules in(Rules sound) {
    return new DelegatingControlLoopRules(sound) {
      @Override
      public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
        super.wake(now, delta, wake);
        // The simulated services do not opt in to rebalancing, so nothing else wakes these keys.
        if (keys.equals(Optional.of(RebalanceKey.class))) {
          delta.services().forEach(changed -> wake.accept(new RebalanceKey(changed.latest().id())));
        }
        // Nor do they have a schedule or canaries.
        if (keys.equals(Optional.of(ScheduleKey.class))) {
          delta.services().forEach(changed -> wake.accept(new ScheduleKey(changed.latest().id())));
        }
        if (keys.equals(Optional.of(CanaryKey.class))) {
          delta.services().forEach(changed -> wake.accept(new CanaryKey(changed.latest().id())));
        }
        // Nor does an application declare them.
        if (keys.equals(Optional.of(DeclaredKey.class))) {
          delta
              .services()
              .forEach(changed -> wake.accept(new DeclaredKey(changed.latest().name())));
        }
        // Nor do they write host paths.
        if (keys.equals(Optional.of(HomeKey.class))) {
          delta.services().forEach(changed -> wake.accept(new HomeKey(changed.latest().name())));
        }
        // Nor do they use a pushed image.
        if (keys.equals(Optional.of(PushedImageCollector.AllImages.class))) {
          delta.services().forEach(_ -> wake.accept(new PushedImageCollector.AllImages()));
        }
        // Nor do they belong to a stack.
        if (keys.equals(Optional.of(DeployController.StackKey.class))) {
          delta
              .services()
              .forEach(
                  changed -> wake.accept(new DeployController.StackKey(changed.latest().name())));
        }
      }

      @Override
      public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
        if (hits(key)) {
          fail();
        }
        return super.reconcile(snapshot, key, now);
      }

      @Override
      public <R> Verdict<R> decide(Decision<R> decision, Snapshot draft, Decision.Context context) {
        if (inDecisions) {
          failPeriodically();
        }
        return super.decide(decision, draft, context);
      }

      @Override
      public Snapshot.Step apply(Snapshot draft, long index, Instant at, List<Change> changes) {
        if (inApply) {
          failPeriodically();
        }
        return super.apply(draft, index, at, changes);
      }
    };
  }

  @Override
  public String toString() {
    return where;
  }
}
