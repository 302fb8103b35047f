package dev.swarm.cli.sim;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.Defaults;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a single fault to an otherwise idle, converged cluster, and checks the exact outcome and
 * its timing.
 */
final class Drill {
  static final String FALSE_DOWN = "is marked Down although its agent is alive";
  static final String INTERRUPTED = "were stopped by a harmless fault";
  static final String LATE_DOWN = "is not marked Down in time";
  static final String LATE_REPLACEMENT = "is not replaced in time";

  /** Extended heartbeat timeouts are back to normal after this time. */
  private static final Duration RECOVERY = Duration.ofMinutes(3);

  private static final Duration POLL = Duration.ofMillis(500);

  enum Kind {
    PERIOD_CHANGE,
    STARVATION,
    MASS_PARTITION,
    POWER_LOSS
  }

  private final World world;
  private final Chance chance;
  private final Kind kind;

  Drill(World world, Chance chance, Kind kind) {
    this.world = world;
    this.chance = chance;
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  void run() {
    world.note("drill: " + kind);
    world.workload().setHeartbeatPeriod(Defaults.HEARTBEAT_PERIOD);
    world.pass(Duration.ofSeconds(25));
    Set<String> stopped = running();
    switch (kind) {
      case PERIOD_CHANGE -> changePeriod();
      case STARVATION -> starve();
      case MASS_PARTITION -> partitionMany();
      case POWER_LOSS -> {
        losePower();
        return;
      }
    }
    stopped.removeAll(running());
    if (!stopped.isEmpty()) {
      throw new AssertionError("tasks %s %s (%s)".formatted(stopped, INTERRUPTED, kind));
    }
  }

  private Set<String> running() {
    Set<String> running = new TreeSet<>();
    world.hosts().forEach(host -> running.addAll(host.engine().running()));
    return running;
  }

  private void changePeriod() {
    world.workload().setHeartbeatPeriod(Duration.ofSeconds(20));
    passWithoutDown(chance.millis(2000, 30_000));
    world.workload().setHeartbeatPeriod(Defaults.HEARTBEAT_PERIOD);
    if (chance.oneIn(2)) {
      passWithoutDown(chance.millis(0, 5000));
      world.raft().depose();
    }
    passWithoutDown(Duration.ofSeconds(45));
  }

  private void starve() {
    Starvation.begin(world, chance, chance.of(world.hosts())::stall);
    passWithoutDown(Starvation.LENGTH_MAX);
  }

  private void passWithoutDown(Duration length) {
    Snapshot start = world.laws().newest();
    world
        .laws()
        .whileChecking(
            (_, after) ->
                after.down().keys().stream()
                    .filter(id -> world.isHost(id) && !start.down().contains(id))
                    .forEach(id -> world.broken("node %s %s (%s)".formatted(id, FALSE_DOWN, kind))),
            () -> world.pass(length));
  }

  /** Partitions just over a third of the nodes within 1.5 s, each for a different time. */
  private void partitionMany() {
    int count = Math.max(2, world.laws().newest().nodes().size() / 3 + 1);
    if (count > world.hosts().size()) {
      return;
    }
    world.pass(RECOVERY);
    for (SimHost host : world.hosts().subList(0, count)) {
      Duration length = chance.millis(12_000, 20_000);
      world.time().after(chance.millis(0, 1500), () -> world.network().isolate(host, length));
    }
    world.pass(Duration.ofSeconds(45));
  }

  /**
   * Starves a node, lets its timeout recover, then powers it off for longer than any finite delay.
   */
  private void losePower() {
    SimHost host = chance.of(world.hosts());
    Starvation.begin(world, chance, host::stall);
    world.pass(Starvation.LENGTH_MAX.plus(RECOVERY));
    host.crash();
    world.pass(Duration.ofMillis(host.engine().isNative() ? 3200 : 4600));
    Node node = world.laws().newest().nodes().find(host.nodeId()).orElseThrow();
    if (!node.isDown()) {
      throw new AssertionError("node %s %s".formatted(node.id(), LATE_DOWN));
    }
    for (Duration down = Duration.ZERO; down.toSeconds() < 310; down = down.plus(POLL)) {
      world.pass(POLL);
      Snapshot now = world.laws().newest();
      for (Task task : now.tasksOnInOrder(node.id()).toList()) {
        if (isOverdue(now, task, down)) {
          throw new AssertionError(
              "task %s %s, %s after Down".formatted(task.id(), LATE_REPLACEMENT, down));
        }
      }
    }
    host.start();
  }

  private boolean isOverdue(Snapshot now, Task task, Duration down) {
    if (!task.isRunnable()
        || task.state() != TaskState.RUNNING
        || !(task.slot() instanceof Slot.Replica)) {
      return false;
    }
    Service service = now.services().find(task.serviceId()).orElseThrow();
    List<Task> wanted =
        now.tasksIn(task.serviceId(), task.slot()).stream().filter(Task::isRunnable).toList();
    // The log's time runs at half speed while the leader's clock is behind it.
    Duration waited = world.faults().clocksJump() ? down.dividedBy(2) : down;
    return wanted.size() == 1
        && service.template().isCurrent(task)
        && waited.compareTo(StatefulSpecs.rescheduleDelay(service.spec())) >= 0
        && (OnDisconnect.of(task.template().service()).isPresent()
            || world.hosts().stream()
                .anyMatch(other -> AffinityLaw.canTake(now, other.nodeId(), task)));
  }
}
