package dev.swarm.cli.sim;

import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Injects a simulation run's enabled faults at random times, until it is told to stop. */
final class FaultInjector {
  private final Simulation simulation;
  private final SimRandom simRandom;
  private int phase; // numbers the fault phases; pending faults of an older phase are skipped

  FaultInjector(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  void begin() {
    phase++;
    EnabledFaults enabledFaults = simulation.faults();
    repeatRandomly(enabledFaults.agentsDie(), 12, this::killAgent);
    repeatRandomly(enabledFaults.machinesCrash(), 20, this::crashMachine);
    repeatRandomly(enabledFaults.networkPartitions(), 8, this::partitionWorkers);
    repeatRandomly(enabledFaults.managersCrash(), 15, this::crashManager);
    repeatRandomly(enabledFaults.leadershipMoves(), 15, this::moveLeadership);
    repeatRandomly(enabledFaults.stalls(), 12, this::stall);
    repeatRandomly(enabledFaults.disksFill(), 20, this::fillDisk);
    repeatRandomly(enabledFaults.rolesChange(), 10, this::changeRole);
    repeatRandomly(enabledFaults.clocksJump(), 20, this::setClock);
    // The linearizability check needs clients that reach a stale leader.
    repeatRandomly(
        enabledFaults.managerPartitions() || simulation.hasClients(), 12, this::partitionManager);
    repeatRandomly(enabledFaults.rootsRotate(), 20, simulation.workload()::rotateRoot);
    repeatRandomly(enabledFaults.nodesLeave(), 25, this::replaceMachine);
    repeatRandomly(enabledFaults.starvation(), 25, this::starve);
    repeatRandomly(enabledFaults.periodChanges(), 12, this::changePeriod);
    // Failover needs outages that outlast the shorter reschedule delays.
    repeatRandomly(
        enabledFaults.networkPartitions() && simulation.statefulSpecs().isPresent(),
        20,
        this::partitionWorkerForLong);
  }

  private void repeatRandomly(boolean exists, int everySeconds, Runnable fault) {
    int mine = phase;
    if (exists) {
      simulation
          .time()
          .after(
              simRandom.millis(500, everySeconds * 2000L),
              () -> {
                if (mine == phase) {
                  fault.run();
                  repeatRandomly(true, everySeconds, fault);
                }
              });
    }
  }

  /**
   * Stops new faults and restarts everything that is down. Current partitions expire on their own.
   */
  void clear() {
    phase++;
    simulation.hosts().forEach(SimWorkerHost::start);
    simulation.hosts().forEach(host -> host.disk().full(false));
    simulation.managers().forEach(SimManager::start);
    simulation.managers().forEach(manager -> manager.setClock(Duration.ZERO));
  }

  private void killAgent() {
    SimWorkerHost host = simRandom.of(simulation.hosts());
    if (host.isUp()) {
      host.killAgent();
      simulation.time().after(simRandom.millis(50, 15_000), host::start);
    }
  }

  private void crashMachine() {
    SimWorkerHost host = simRandom.of(simulation.hosts());
    if (host.isUp()) {
      host.crash();
      simulation.time().after(simRandom.millis(1000, 30_000), host::start);
    }
  }

  private void replaceMachine() {
    SimWorkerHost host = simRandom.of(simulation.hosts());
    if (host.isUp()) {
      host.retire();
      simulation.workload().replace(host);
    }
  }

  private void partitionWorkers() {
    Duration length =
        simRandom.percent(70) ? simRandom.millis(50, 4000) : simRandom.millis(4000, 20_000);
    List<SimWorkerHost> hosts =
        simRandom.oneIn(4) ? simulation.hosts() : List.of(simRandom.of(simulation.hosts()));
    Optional<SimManager> only =
        simRandom.oneIn(3) ? Optional.of(simRandom.of(simulation.managers())) : Optional.empty();
    simulation.note(
        "cut between %s and %s for %s"
            .formatted(hosts, only.map(m -> "m" + m.index()).orElse("all managers"), length));
    for (SimWorkerHost host : hosts) {
      for (SimManager manager : simulation.managers()) {
        if (only.isEmpty() || only.get() == manager) {
          simulation
              .network()
              .cut(new SimNetwork.WorkerManagerPair(host.index(), manager.index()), length);
        }
      }
    }
  }

  private void partitionWorkerForLong() {
    simulation
        .network()
        .isolate(simRandom.of(simulation.hosts()), simRandom.millis(20_000, 60_000));
  }

  private void starve() {
    if (simRandom.oneIn(2)) {
      SimManager manager = simRandom.of(simulation.managers());
      simulation.note("m" + manager.index() + " is starved of CPU time");
      CpuStarvationInjector.begin(simulation, simRandom, manager::starve);
    } else {
      SimWorkerHost host = simRandom.of(simulation.hosts());
      simulation.note(host + " is starved of CPU time");
      CpuStarvationInjector.begin(simulation, simRandom, host::stall);
    }
  }

  private void changePeriod() {
    simulation
        .workload()
        .setHeartbeatPeriod(Duration.ofSeconds(simRandom.of(List.of(1, 3, 5, 5, 20, 20))));
  }

  private void crashManager() {
    SimManager manager = simRandom.of(simulation.managers());
    if (manager.process().isPresent()) {
      manager.crash(simRandom.oneIn(2));
      simulation.time().after(simRandom.millis(200, 12_000), manager::start);
    }
  }

  private void changeRole() {
    SimManager manager = simRandom.of(simulation.managers());
    NodeRole role = simRandom.oneIn(2) ? NodeRole.WORKER : NodeRole.MANAGER;
    simulation.workload().requestRole(manager.nodeId(), role);
    if (simRandom.oneIn(2)) {
      simulation
          .time()
          .after(
              simRandom.millis(0, 3000),
              () ->
                  simulation
                      .workload()
                      .requestRole(
                          manager.nodeId(),
                          role == NodeRole.WORKER ? NodeRole.MANAGER : NodeRole.WORKER));
    }
  }

  private void moveLeadership() {
    simulation.note("the leader is deposed");
    simulation.raft().depose();
  }

  private void partitionManager() {
    SimManager manager =
        simulation.managers().stream()
            .filter(one -> simulation.raft().leads(one.index()))
            .filter(leader -> simRandom.percent(70))
            .findFirst()
            .orElseGet(() -> simRandom.of(simulation.managers()));
    Duration length = simRandom.millis(500, 12_000);
    boolean isHeard = simRandom.oneIn(4);
    boolean hears = !isHeard && simRandom.oneIn(4);
    simulation.note(
        "m%d is cut off from other managers for %s%s"
            .formatted(
                manager.index(),
                length,
                isHeard ? ", but is heard" : hears ? ", but hears them" : ""));
    manager.partition(length, isHeard, hears);
  }

  private void setClock() {
    SimManager manager = simRandom.of(simulation.managers());
    Duration ahead = simRandom.millis(0, 7_200_000).minusHours(1);
    simulation.note("the clock of m" + manager.index() + " is set ahead by " + ahead);
    manager.setClock(ahead);
  }

  private void stall() {
    Duration length = simRandom.millis(100, 4000);
    if (simRandom.oneIn(2)) {
      SimManager manager = simRandom.of(simulation.managers());
      simulation.note("m" + manager.index() + " stands still for " + length);
      manager.stall(length);
    } else {
      SimWorkerHost host = simRandom.of(simulation.hosts());
      simulation.note(host + " stands still for " + length);
      host.stall(length);
    }
  }

  private void fillDisk() {
    SimWorkerHost host = simRandom.of(simulation.hosts());
    simulation.note(host + ": its disk is full");
    host.disk().full(true);
    simulation.time().after(simRandom.millis(500, 10_000), () -> host.disk().full(false));
  }
}
