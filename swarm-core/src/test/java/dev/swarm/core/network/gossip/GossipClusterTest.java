package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.TestSuite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks in simulation that gossip converges and leaks no state, despite lost, duplicated and
 * delayed messages. {@code -Dgossip.hours} and {@code -Dgossip.nodes} size the long run; {@code
 * -Dgossip.seeds} sets the number of small clusters.
 */
class GossipClusterTest {
  private static final String NETWORK = "network";
  private static final int MINUTE = 60_000;
  private static final int HOUR = 60 * MINUTE;
  private static final int HEARD_BY_THEN = 5 * MINUTE;

  /** Within this time, every pair of members has done a full sync. */
  private static final int MET_BY_THEN = 15 * MINUTE;

  /** Tombstones expire after half an hour. */
  private static final int FORGOTTEN_BY_THEN = 35 * MINUTE;

  /** The limit on Lamport clock growth per hour. The clocks have 64 bits and count only events. */
  private static final int TICKED_AN_HOUR = 1_000_000;

  private static final int LARGE_CLUSTER = TestSuite.FULL ? 100 : 40;
  private static final int SLACK = 2;
  private static final int SEEDS = TestSuite.FULL ? 5 : 2;
  private static final int SEEDS_A_BUG = 40;

  @Test
  void membersConvergeAfterFaultsAndLeakNoState() {
    long first = Long.getLong("gossip.first", 1);
    List<String> failures =
        LongStream.range(first, first + Integer.getInteger("gossip.seeds", SEEDS))
            .mapToObj(GossipClusterTest::failureOf)
            .filter(failure -> !failure.isEmpty())
            .toList();
    assertEquals(List.of(), failures);
  }

  private static String failureOf(long seed, InjectedBug... bugs) {
    try {
      live(seed, bugs);
      return "";
    } catch (AssertionError failure) {
      return "seed " + seed + ": " + failure.getMessage();
    }
  }

  private static void live(long seed, InjectedBug... bugs) {
    GossipSimulation sim = new GossipSimulation(seed, 0.3, bugs);
    int hosts = 2 + sim.random.nextInt(8);
    RandomFaultDriver randomFaultDriver = new RandomFaultDriver(sim, hosts);
    randomFaultDriver.begin();
    for (int step = 0; step < 100; step++) {
      randomFaultDriver.step();
      sim.run(sim.random.nextInt(4000));
      if (step == 50) {
        sim.rotateKeys();
      }
    }
    sim.run(RandomFaultDriver.BACK_BY_THEN);
    sim.heal();
    sim.runUntilConverged(HEARD_BY_THEN);
    nobodyIsForgottenForAMoment(sim);
    sim.run(FORGOTTEN_BY_THEN);
    assertTrue(sim.hasConverged());
    remembersNothingElse(sim);
  }

  private static void nobodyIsForgottenForAMoment(GossipSimulation sim) {
    sim.cut(0);
    sim.run(2_000);
    sim.heal();
    for (int second = 0; second < 30; second++) {
      assertTrue(sim.hasConverged(), "one was cut off for two seconds, and forgotten");
      sim.run(1_000);
    }
  }

  private static void remembersNothingElse(GossipSimulation sim) {
    GossipSimulation others = sim.freshCopy();
    others.run(MET_BY_THEN);
    assertTrue(others.hasConverged());
    assertEquals(
        List.of(),
        new GossipStateMeter(sim.members())
            .grownSince(new GossipStateMeter(others.members()), SLACK));
  }

  @ParameterizedTest
  @EnumSource
  void simulationDetectsEachInjectedBug(InjectedBug injectedBug) {
    long first = injectedBug == InjectedBug.HASTY_REAPING ? 15 : 1; // earlier seeds only take time
    String failure =
        LongStream.range(first, first + SEEDS_A_BUG)
            .mapToObj(seed -> failureOf(seed, injectedBug))
            .filter(Predicate.not(String::isEmpty))
            .findFirst()
            .orElseThrow(() -> new AssertionError(injectedBug + " was not found"));
    System.out.println(injectedBug + " was found by " + failure);
  }

  static List<Arguments> timeLimits() {
    return List.of(Arguments.of(10, 400, 30_000), Arguments.of(LARGE_CLUSTER, 1_000, 60_000));
  }

  @ParameterizedTest
  @MethodSource("timeLimits")
  void updatesAndDeparturesSpreadWithinTimeLimits(int hosts, long median, long killed) {
    GossipSimulation sim = cluster(hosts);
    List<Long> took = new ArrayList<>();
    for (int round = 0; round < 20; round++) {
      sim.have(sim.random.nextInt(hosts), NETWORK, 2 + round % 2);
      took.add(sim.runUntilConverged(HEARD_BY_THEN));
      sim.run(500 + sim.random.nextInt(GossipMember.TICK_MILLIS));
    }
    Collections.sort(took);
    figure("a row is known to " + hosts + " nodes, median", took.get(took.size() / 2), median);
    figure("a row is known to " + hosts + " nodes, longest", took.getLast(), 2 * median);

    sim.leave(4);
    long left = sim.runUntilConverged(HEARD_BY_THEN);
    figure("a node that left is forgotten by " + hosts, left, 2_000);
    sim.kill(3);
    long silent = sim.runUntilConverged(HEARD_BY_THEN);
    figure("a node that was killed is forgotten by " + hosts, silent, killed);
  }

  private static void figure(String what, long measured, long wanted) {
    System.out.printf("FIGURE %s: %d ms (wanted within %d ms)%n", what, measured, wanted);
    assertTrue(measured <= wanted, what + ": " + measured);
  }

  private static GossipSimulation cluster(int hosts) {
    GossipSimulation sim = new GossipSimulation(1, 0);
    for (int host = 0; host < hosts; host++) {
      sim.start(host, 0);
      sim.have(host, NETWORK, 0);
    }
    sim.run(10_000);
    for (int host = 0; host < hosts; host++) {
      sim.have(host, NETWORK, 1);
    }
    sim.runUntilConverged(HEARD_BY_THEN);
    return sim;
  }

  @Test
  void largeClusterConvergesAfterEachRoundOfFaults() {
    int hours = Integer.getInteger("gossip.hours", 0);
    GossipSimulation sim = new GossipSimulation(Long.getLong("gossip.first", 1), 0);
    RandomFaultDriver randomFaultDriver =
        new RandomFaultDriver(sim, Integer.getInteger("gossip.nodes", LARGE_CLUSTER));
    randomFaultDriver.begin();
    long longest = 0;
    long clock = 0;
    for (int round = 1; round <= Math.max(3, hours); round++) {
      long end = (long) round * (hours == 0 ? 2 * MINUTE : HOUR);
      while (sim.now < end) {
        randomFaultDriver.step();
        sim.run(sim.random.nextInt(10_000));
      }
      sim.heal();
      longest = Math.max(longest, sim.runUntilConverged(HEARD_BY_THEN));
      if (hours > 0 || round == 1) {
        sim.rotateKeys();
      }
      GossipStateMeter gossipStateMeter = new GossipStateMeter(sim.members());
      System.out.println(sim.now / MINUTE + " min: " + gossipStateMeter);
      assertTrue(gossipStateMeter.clock - clock < TICKED_AN_HOUR, "clocks run ahead");
      clock = gossipStateMeter.clock;
    }
    figure("after faults all know the same, longest", longest, HEARD_BY_THEN);
    if (hours > 0) {
      sim.run(FORGOTTEN_BY_THEN);
      remembersNothingElse(sim);
    }
  }
}
