package dev.swarm.core.network.gossip;

import dev.swarm.core.network.gossip.SimulatedHost.Container;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Drives the gossip simulation with random container changes, crashes, partitions and packet loss.
 */
final class RandomFaultDriver {
  private static final List<String> NETWORKS = List.of("back", "front");
  private static final int CONTAINERS = 4;
  private static final int SHORT_CUT_MAX = 4_000;
  private static final int CUT_MAX = 120_000;
  private static final int AWAY_MAX = 60_000;
  private static final double LOST_MAX = 0.4;

  /** The time after which every injected fault has ended, in milliseconds. */
  static final int BACK_BY_THEN = CUT_MAX;

  private final GossipSimulation sim;
  private final RandomGenerator random;
  private final int hosts;

  /** Creates a driver for {@code hosts} hosts, of which the first three are the seed peers. */
  RandomFaultDriver(GossipSimulation sim, int hosts) {
    this.sim = sim;
    random = sim.random;
    this.hosts = hosts;
  }

  void begin() {
    for (int host = 0; host < hosts; host++) {
      start(host);
      for (String network : NETWORKS) {
        sim.have(host, network, 0);
      }
    }
  }

  private void start(int host) {
    sim.start(host, 0, 1, 2);
  }

  void step() {
    int host = random.nextInt(hosts);
    switch (random.nextInt(40)) {
      case 0 -> {
        sim.kill(host);
        change(host, one(NETWORKS), random.nextInt(CONTAINERS));
        start(host);
      }
      case 1 -> {
        sim.kill(host);
        leaveNetwork(host, one(NETWORKS)); // the reboot ended its containers
        sim.later(random.nextInt(AWAY_MAX), () -> start(host));
      }
      case 2 -> {
        sim.leave(host);
        sim.later(2_000 + random.nextInt(AWAY_MAX), () -> start(host));
      }
      case 3 -> cut(host, SHORT_CUT_MAX);
      case 4 -> cut(host, CUT_MAX);
      case 5 -> {
        for (int one = random.nextInt(2); one < hosts; one += 2) {
          cut(one, CUT_MAX);
        }
      }
      case 6 -> {
        sim.lose(random.nextDouble() * LOST_MAX);
        sim.later(random.nextInt(CUT_MAX), () -> sim.lose(0));
      }
      case 7 -> leaveNetwork(host, one(NETWORKS));
      default -> change(host, one(NETWORKS), random.nextInt(CONTAINERS));
    }
  }

  private <T> T one(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void cut(int host, int most) {
    sim.cut(host);
    sim.later(random.nextInt(most), () -> sim.reconnect(host));
  }

  private void leaveNetwork(int host, String network) {
    for (int container = 0; container < CONTAINERS; container++) {
      sim.change(host, network, container, Optional.empty());
    }
  }

  private void change(int host, String network, int container) {
    sim.change(
        host,
        network,
        container,
        switch (random.nextInt(3)) {
          case 0 -> Optional.of(Container.SERVES);
          case 1 -> Optional.of(Container.DRAINS);
          default -> Optional.empty();
        });
  }
}
