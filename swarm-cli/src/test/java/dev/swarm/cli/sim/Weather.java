package dev.swarm.cli.sim;

import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Injects a simulation run's enabled faults at random times, until it is told to stop. */
final class Weather {
  private final World world;
  private final Chance chance;
  private int spell; // numbers the fault phases; pending faults of an older phase are skipped

  Weather(World world, Chance chance) {
    this.world = world;
    this.chance = chance;
  }

  void begin() {
    spell++;
    Faults faults = world.faults();
    nowAndThen(faults.agentsDie(), 12, this::killAgent);
    nowAndThen(faults.machinesCrash(), 20, this::crashMachine);
    nowAndThen(faults.networkCuts(), 8, this::cut);
    nowAndThen(faults.managersCrash(), 15, this::crashManager);
    nowAndThen(faults.leadershipMoves(), 15, this::moveLeadership);
    nowAndThen(faults.stalls(), 12, this::stall);
    nowAndThen(faults.disksFill(), 20, this::fillDisk);
    nowAndThen(faults.rolesChange(), 10, this::changeRole);
    nowAndThen(faults.clocksJump(), 20, this::setClock);
    // The linearizability check needs clients that reach a stale leader.
    nowAndThen(faults.managersPart() || world.hasClients(), 12, this::part);
    nowAndThen(faults.rootsRotate(), 20, world.workload()::rotateRoot);
    nowAndThen(faults.nodesLeave(), 25, this::replaceMachine);
    nowAndThen(faults.starvation(), 25, this::starve);
    nowAndThen(faults.periodChanges(), 12, this::changePeriod);
    // Failover needs outages that outlast the shorter reschedule delays.
    nowAndThen(faults.networkCuts() && world.statefulSpecs().isPresent(), 20, this::cutForLong);
  }

  private void nowAndThen(boolean exists, int everySeconds, Runnable fault) {
    int mine = spell;
    if (exists) {
      world
          .time()
          .after(
              chance.millis(500, everySeconds * 2000L),
              () -> {
                if (mine == spell) {
                  fault.run();
                  nowAndThen(true, everySeconds, fault);
                }
              });
    }
  }

  /**
   * Stops new faults and restarts everything that is down. Current partitions expire on their own.
   */
  void clear() {
    spell++;
    world.hosts().forEach(SimHost::start);
    world.hosts().forEach(host -> host.disk().full(false));
    world.managers().forEach(SimManager::start);
    world.managers().forEach(manager -> manager.setClock(Duration.ZERO));
  }

  private void killAgent() {
    SimHost host = chance.of(world.hosts());
    if (host.isUp()) {
      host.killAgent();
      world.time().after(chance.millis(50, 15_000), host::start);
    }
  }

  private void crashMachine() {
    SimHost host = chance.of(world.hosts());
    if (host.isUp()) {
      host.crash();
      world.time().after(chance.millis(1000, 30_000), host::start);
    }
  }

  /** Fails a random worker permanently, and joins a new one in its place. */
  private void replaceMachine() {
    SimHost host = chance.of(world.hosts());
    if (host.isUp()) {
      host.retire();
      world.workload().replace(host);
    }
  }

  private void cut() {
    Duration length = chance.percent(70) ? chance.millis(50, 4000) : chance.millis(4000, 20_000);
    List<SimHost> hosts = chance.oneIn(4) ? world.hosts() : List.of(chance.of(world.hosts()));
    Optional<SimManager> only =
        chance.oneIn(3) ? Optional.of(chance.of(world.managers())) : Optional.empty();
    world.note(
        "cut between %s and %s for %s"
            .formatted(hosts, only.map(m -> "m" + m.index()).orElse("all managers"), length));
    for (SimHost host : hosts) {
      for (SimManager manager : world.managers()) {
        if (only.isEmpty() || only.get() == manager) {
          world.network().cut(new SimNetwork.Pair(host.index(), manager.index()), length);
        }
      }
    }
  }

  private void cutForLong() {
    world.network().isolate(chance.of(world.hosts()), chance.millis(20_000, 60_000));
  }

  private void starve() {
    if (chance.oneIn(2)) {
      SimManager manager = chance.of(world.managers());
      world.note("m" + manager.index() + " is starved of CPU time");
      Starvation.begin(world, chance, manager::starve);
    } else {
      SimHost host = chance.of(world.hosts());
      world.note(host + " is starved of CPU time");
      Starvation.begin(world, chance, host::stall);
    }
  }

  private void changePeriod() {
    world.workload().setHeartbeatPeriod(Duration.ofSeconds(chance.of(List.of(1, 3, 5, 5, 20, 20))));
  }

  private void crashManager() {
    SimManager manager = chance.of(world.managers());
    if (manager.process().isPresent()) {
      manager.crash(chance.oneIn(2));
      world.time().after(chance.millis(200, 12_000), manager::start);
    }
  }

  /** Promotes or demotes a manager, and often reverses the change while it is in progress. */
  private void changeRole() {
    SimManager manager = chance.of(world.managers());
    NodeRole role = chance.oneIn(2) ? NodeRole.WORKER : NodeRole.MANAGER;
    world.workload().wish(manager.nodeId(), role);
    if (chance.oneIn(2)) {
      world
          .time()
          .after(
              chance.millis(0, 3000),
              () ->
                  world
                      .workload()
                      .wish(
                          manager.nodeId(),
                          role == NodeRole.WORKER ? NodeRole.MANAGER : NodeRole.WORKER));
    }
  }

  private void moveLeadership() {
    world.note("the leader is deposed");
    world.raft().depose();
  }

  /** Partitions a manager, usually the leader, from the others, sometimes in one direction only. */
  private void part() {
    SimManager manager =
        world.managers().stream()
            .filter(one -> world.raft().leads(one.index()))
            .filter(leader -> chance.percent(70))
            .findFirst()
            .orElseGet(() -> chance.of(world.managers()));
    Duration length = chance.millis(500, 12_000);
    boolean isHeard = chance.oneIn(4);
    boolean hears = !isHeard && chance.oneIn(4);
    world.note(
        "m%d is cut off from other managers for %s%s"
            .formatted(
                manager.index(),
                length,
                isHeard ? ", but is heard" : hears ? ", but hears them" : ""));
    manager.cutOff(length, isHeard, hears);
  }

  private void setClock() {
    SimManager manager = chance.of(world.managers());
    Duration ahead = chance.millis(0, 7_200_000).minusHours(1);
    world.note("the clock of m" + manager.index() + " is set ahead by " + ahead);
    manager.setClock(ahead);
  }

  private void stall() {
    Duration length = chance.millis(100, 4000);
    if (chance.oneIn(2)) {
      SimManager manager = chance.of(world.managers());
      world.note("m" + manager.index() + " stands still for " + length);
      manager.stall(length);
    } else {
      SimHost host = chance.of(world.hosts());
      world.note(host + " stands still for " + length);
      host.stall(length);
    }
  }

  private void fillDisk() {
    SimHost host = chance.of(world.hosts());
    world.note(host + ": its disk is full");
    host.disk().full(true);
    world.time().after(chance.millis(500, 10_000), () -> host.disk().full(false));
  }
}
