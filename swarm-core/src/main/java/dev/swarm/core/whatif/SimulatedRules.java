package dev.swarm.core.whatif;

import dev.swarm.core.deploy.DeployController;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.orchestrator.ScheduleController;
import dev.swarm.core.plan.Key;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.scheduler.WaitingController;
import dev.swarm.core.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The production controllers, for one simulation. A timer that keeps firing without effect, such as
 * the scheduler's retry of a pending task, backs off so that hours of virtual time cost little.
 */
final class SimulatedRules implements Rules {
  /** A rolling update has two timers in a row that may plan nothing: monitor period and delay. */
  private static final int IDLE_FIRINGS_FREE = 2;

  private static final int BACKOFF_FACTOR = 8;

  private static final Controllers WITHOUT_REFRESH =
      Controllers.ALL.with(WaitingController.withoutRefresh());

  private final List<Key> activeKeys;
  private final Set<Key> quarantined = new HashSet<>();
  private final Map<Key, Timer> timers = new HashMap<>();

  /** A key's timer, and how often in a row it has fired without a command. */
  private record Timer(Instant at, int idleFirings) {}

  SimulatedRules(List<Key> activeKeys) {
    this.activeKeys = activeKeys;
  }

  /** Returns the keys whose controller has commands or a timer. Only a change wakes the others. */
  static List<Key> activeKeys(Snapshot snapshot, Instant now) {
    return Controllers.ALL.all(snapshot).filter(key -> isActive(snapshot, key, now)).toList();
  }

  private static boolean isActive(Snapshot snapshot, Key key, Instant now) {
    try {
      Plan plan = plan(snapshot, key, now);
      return !plan.commands().isEmpty() || plan.more() || !plan.wakeAt().equals(Instant.MAX);
    } catch (RuntimeException e) {
      return true; // the simulation reports the error
    }
  }

  private static Plan plan(Snapshot snapshot, Key key, Instant now) {
    return key instanceof WaitingKey(ServiceId service) && replacesNothing(snapshot, service)
        ? WITHOUT_REFRESH.reconcile(snapshot, key, now)
        : Controllers.ALL.reconcile(snapshot, key, now);
  }

  /** The error of a replacement can decide whether the task that it replaces stops. */
  private static boolean replacesNothing(Snapshot snapshot, ServiceId service) {
    for (TaskId id : snapshot.tasksOf(service).unscheduled().keys()) {
      Task task = snapshot.tasks().get(id);
      if (task != null
          && snapshot.tasksIn(service, task.slot()).stream().anyMatch(Task::occupiesNode)) {
        return false;
      }
    }
    return true;
  }

  void quarantine(Key key) {
    quarantined.add(key);
  }

  @Override
  public Stream<Key> all(Snapshot snapshot) {
    return activeKeys.stream();
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
    Controllers.ALL.wake(now, delta, wake);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
    // A simulated job never completes, so a deploy that waits for one would time out.
    // A scheduled run is no effect of the simulated change.
    if (quarantined.contains(key)
        || key instanceof DeployController.StackKey
        || key instanceof ScheduleController.ScheduleKey) {
      return Plan.NOTHING;
    }
    Plan plan = plan(snapshot, key, now);
    Timer previous = timers.remove(key);
    if (plan.wakeAt().equals(Instant.MAX)) {
      return plan;
    }
    boolean idle = previous != null && !previous.at().isAfter(now) && plan.commands().isEmpty();
    int idleFirings = previous != null && idle ? previous.idleFirings() + 1 : 0;
    Duration wait = Duration.between(now, plan.wakeAt());
    for (int i = IDLE_FIRINGS_FREE;
        i < idleFirings && wait.compareTo(Simulation.QUIET_PERIOD) < 0;
        i++) {
      wait = wait.multipliedBy(BACKOFF_FACTOR);
    }
    Instant wakeAt = now.plus(wait);
    timers.put(key, new Timer(wakeAt, idleFirings));
    return new Plan(plan.commands(), wakeAt, plan.more());
  }
}
