package dev.swarm.cli.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Simulates message latency, and network partitions that cut off workers or managers. */
final class SimNetwork {
  private final Simulation simulation;
  private final SimRandom simRandom;
  private final Map<WorkerManagerPair, Integer> cuts = new TreeMap<>();
  private final Map<WorkerManagerPair, List<Runnable>> waiting = new TreeMap<>();
  private final Map<DirectedLink, Integer> blockedLinks = new HashMap<>();

  record WorkerManagerPair(int host, int manager) implements Comparable<WorkerManagerPair> {
    @Override
    public int compareTo(WorkerManagerPair other) {
      return host != other.host
          ? Integer.compare(host, other.host)
          : Integer.compare(manager, other.manager);
    }
  }

  record DirectedLink(int from, int to) {}

  SimNetwork(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  Duration latency() {
    return simRandom.percent(98) ? simRandom.millis(0, 2) : simRandom.millis(2, 80);
  }

  boolean isCut(WorkerManagerPair workerManagerPair) {
    return cuts.containsKey(workerManagerPair);
  }

  boolean survivesCut() {
    return simRandom.percent(60);
  }

  /** Partitions a worker from a manager for {@code length}. Partitions may overlap. */
  void cut(WorkerManagerPair workerManagerPair, Duration length) {
    cuts.merge(workerManagerPair, 1, Integer::sum);
    simulation.time().after(length, () -> heal(workerManagerPair));
  }

  void isolate(SimWorkerHost host, Duration length) {
    simulation.note(host + " is partitioned for " + length);
    simulation
        .managers()
        .forEach(manager -> cut(new WorkerManagerPair(host.index(), manager.index()), length));
  }

  boolean isCut(DirectedLink directedLink) {
    return blockedLinks.containsKey(directedLink);
  }

  void cut(DirectedLink directedLink, Duration length) {
    blockedLinks.merge(directedLink, 1, Integer::sum);
    simulation.raft().electIfNeeded();
    simulation
        .time()
        .after(
            length,
            () -> {
              blockedLinks.merge(directedLink, -1, (a, b) -> a + b == 0 ? null : a + b);
              simulation.raft().electIfNeeded();
              simulation.raft().replicateToAll();
            });
  }

  private void heal(WorkerManagerPair workerManagerPair) {
    if (cuts.merge(workerManagerPair, -1, (a, b) -> a + b == 0 ? null : a + b) == null) {
      List<Runnable> woken = waiting.remove(workerManagerPair);
      if (woken != null) {
        woken.forEach(Runnable::run);
      }
    }
  }

  void whenHealed(WorkerManagerPair workerManagerPair, Runnable task) {
    waiting.computeIfAbsent(workerManagerPair, p -> new ArrayList<>()).add(task);
  }
}
