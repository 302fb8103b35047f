package dev.swarm.core.loop.whatif;

import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.operation.deploy.DeployController;
import dev.swarm.core.orchestration.ScheduleController;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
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
 * The production controllers, for one simulation. So that hours of virtual time cost little, no
 * timer only refreshes messages, and a timer that keeps firing without effect backs off.
 */
final class SimulatedRules implements Rules {
  /** A rolling update has two timers in a row that may plan nothing: monitor period and delay. */
  private static final int IDLE_FIRINGS_FREE = 2;

  private static final int BACKOFF_FACTOR = 8;

  private final Simulation.Start start;
  private final Set<Key> quarantined = new HashSet<>();
  private final Map<Key, Timer> timers = new HashMap<>();

  /** A key's timer, and how often in a row it has fired without a command. */
  private record Timer(Instant at, int idleFirings) {}

  SimulatedRules(Simulation.Start start) {
    this.start = start;
  }

  /**
   * Returns the keys whose controller has commands or a deadline. Only a change wakes the others.
   */
  static List<Key> activeKeys(Backlog backlog, Instant now) {
    return backlog.stream().filter(key -> isActive(backlog.snapshot(), key, now)).toList();
  }

  private static boolean isActive(Snapshot snapshot, Key key, Instant now) {
    try {
      Plan plan = Controllers.ALL.reconcile(snapshot, key, now);
      return !plan.commands().isEmpty() || plan.more() || !plan.deadline().equals(Instant.MAX);
    } catch (RuntimeException e) {
      return true; // the simulation reports the error
    }
  }

  void quarantine(Key key) {
    quarantined.add(key);
  }

  @Override
  public Stream<Key> all(Snapshot snapshot) {
    return start.activeKeys().stream();
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
    Controllers.ALL.wake(now, delta, wake);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
    if (quarantined.contains(key) || isSkipped(snapshot, key, now)) {
      return Plan.NOTHING;
    }
    Plan plan = Controllers.ALL.reconcile(snapshot, key, now);
    Timer previous = timers.remove(key);
    if (plan.deadline().equals(Instant.MAX)) {
      return new Plan(plan.commands(), Instant.MAX, plan.more());
    }
    boolean idle = previous != null && !previous.at().isAfter(now) && plan.commands().isEmpty();
    int idleFirings = previous != null && idle ? previous.idleFirings() + 1 : 0;
    Duration wait = Duration.between(now, plan.deadline());
    for (int i = IDLE_FIRINGS_FREE;
        i < idleFirings && wait.compareTo(Simulation.QUIET_PERIOD) < 0;
        i++) {
      wait = wait.multipliedBy(BACKOFF_FACTOR);
    }
    Instant wakeAt = now.plus(wait);
    timers.put(key, new Timer(wakeAt, idleFirings));
    return new Plan(plan.commands(), wakeAt, plan.more());
  }

  private boolean isSkipped(Snapshot snapshot, Key key, Instant now) {
    return switch (key) {
      // A run that was asked for starts immediately. A later run is no effect of the change.
      case ScheduleController.ScheduleKey _ -> !start.followsRequests() || now.isAfter(start.now());
      // A simulated job never completes, so a deploy that waits for one would time out.
      case DeployController.StackKey(String stack) ->
          !start.followsRequests() || runsJob(snapshot, stack);
      default -> false;
    };
  }

  private static boolean runsJob(Snapshot snapshot, String stack) {
    return snapshot
        .services()
        .in(Indexes.SERVICES_BY_STACK, stack)
        .filter(service -> service.mode().isJob())
        .anyMatch(job -> !snapshot.tasksOf(job.id()).runnable().isEmpty());
  }
}
