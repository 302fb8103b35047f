package dev.swarm.cli.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Simulates message latency, and network partitions that cut off workers or managers. */
final class SimNetwork {
  private final World world;
  private final Chance chance;
  private final Map<Pair, Integer> cuts = new TreeMap<>();
  private final Map<Pair, List<Runnable>> waiting = new TreeMap<>();
  private final Map<Way, Integer> silent = new HashMap<>();

  record Pair(int host, int manager) implements Comparable<Pair> {
    @Override
    public int compareTo(Pair other) {
      return host != other.host
          ? Integer.compare(host, other.host)
          : Integer.compare(manager, other.manager);
    }
  }

  /** One direction of the link between two managers. */
  record Way(int from, int to) {}

  SimNetwork(World world, Chance chance) {
    this.world = world;
    this.chance = chance;
  }

  Duration latency() {
    return chance.percent(98) ? chance.millis(0, 2) : chance.millis(2, 80);
  }

  boolean isCut(Pair pair) {
    return cuts.containsKey(pair);
  }

  /** Decides at random whether a connection survives a partition or is reset. */
  boolean survivesCut() {
    return chance.percent(60);
  }

  /** Partitions a worker from a manager for {@code length}. Partitions may overlap. */
  void cut(Pair pair, Duration length) {
    cuts.merge(pair, 1, Integer::sum);
    world.time().after(length, () -> heal(pair));
  }

  /** Partitions {@code host} from all managers. */
  void isolate(SimHost host, Duration length) {
    world.note(host + " is partitioned for " + length);
    world.managers().forEach(manager -> cut(new Pair(host.index(), manager.index()), length));
  }

  boolean isCut(Way way) {
    return silent.containsKey(way);
  }

  /** Drops messages from one manager to another for {@code length}. */
  void cut(Way way, Duration length) {
    silent.merge(way, 1, Integer::sum);
    world.raft().look();
    world
        .time()
        .after(
            length,
            () -> {
              silent.merge(way, -1, (a, b) -> a + b == 0 ? null : a + b);
              world.raft().look();
              world.raft().tellAll();
            });
  }

  private void heal(Pair pair) {
    if (cuts.merge(pair, -1, (a, b) -> a + b == 0 ? null : a + b) == null) {
      List<Runnable> woken = waiting.remove(pair);
      if (woken != null) {
        woken.forEach(Runnable::run);
      }
    }
  }

  void whenHealed(Pair pair, Runnable task) {
    waiting.computeIfAbsent(pair, p -> new ArrayList<>()).add(task);
  }
}
