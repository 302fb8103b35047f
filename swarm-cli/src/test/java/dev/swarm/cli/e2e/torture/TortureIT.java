package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Until;
import dev.swarm.cli.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Whatever happens to machines, nothing that was acknowledged is lost, nobody is told what is no
 * longer so, and in the end all runs, once. {@code -Dtorture.faults=N} brings more faults than one
 * of each kind, {@code -Dtorture.seed=N} others.
 */
@NeedsHosts
final class TortureIT {
  private static final Duration MEDIAN_GAP = Duration.ofMillis(1500);
  private static final Duration WORST_GAP = Duration.ofSeconds(3);

  /** No machine is so busy that a fault keeps writers waiting for longer. */
  private static final Duration CONSEQUENCES = Duration.ofSeconds(15);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int WRITES_BETWEEN = 20;

  private final long seed = Long.getLong("torture.seed", 1);
  private final int faults = Integer.getInteger("torture.faults", Fault.values().length);
  private final Random random = new Random(seed);
  private final History history = new History();
  private final Writes writes = new Writes();

  /** The longest time without a write, from each silencing of a leader to the next fault. */
  private final List<Duration> losses = new ArrayList<>();

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void nothingAcknowledgedIsLost() throws InterruptedException {
    try (Lab lab = Lab.open("torture")) {
      lab.journal().step("seed " + seed + ", " + faults + " faults");
      Cluster cluster = Cluster.start(lab);
      cluster.create("web", 6);
      cluster.create("worker", 3);
      try (var _ = new Clients(cluster.managers(), seed, history, writes)) {
        awaitWrites();
        for (int i = 0; i < faults; i++) {
          trouble(lab, cluster, kind(i));
        }
        lab.journal().step("all has healed");
        cluster.awaitRest();
      }
      lab.journal().step(writes.count() + " writes were acknowledged");
      assertEquals(List.of(), history.violations());
      tell(lab);
    }
  }

  private List<Fault> kinds = List.of();

  /** Each kind in turn, each round in another order. */
  private Fault kind(int number) {
    int of = number % Fault.values().length;
    if (of == 0) {
      kinds = new ArrayList<>(Arrays.asList(Fault.values()));
      Collections.shuffle(kinds, random);
    }
    return kinds.get(of);
  }

  /** Most often it is the leader that is hit, and now and then another machine as well. */
  private void trouble(Lab lab, Cluster cluster, Fault fault) {
    cluster.scale("web", 2 + random.nextInt(7));
    Machine leader = cluster.leader();
    boolean hitsLeader = fault.canHit(leader) && random.nextInt(3) > 0;
    Machine hit = hitsLeader ? leader : any(cluster.machines(), fault, leader);
    lab.journal().step(fault + " of " + hit + (hit == leader ? ", which leads" : ""));
    long struck = System.nanoTime();
    fault.strike(hit);
    Until.pause(Duration.ofMillis(3000 + random.nextInt(3000)));
    fault.heal(hit);
    awaitWrites();
    if (hit == leader && fault.silences()) {
      losses.add(writes.longestGapSince(struck));
      lab.journal().step("no write for " + losses.getLast().toMillis() + " ms");
    }
  }

  private Machine any(List<Machine> machines, Fault fault, Machine except) {
    List<Machine> able =
        machines.stream().filter(one -> one != except && fault.canHit(one)).toList();
    return able.isEmpty() ? except : able.get(random.nextInt(able.size()));
  }

  private void awaitWrites() {
    int before = writes.count();
    Until.holds("clients write", LIMIT, () -> writes.count() > before + WRITES_BETWEEN);
  }

  private void tell(Lab lab) {
    List<Duration> gaps = losses.stream().sorted().toList();
    if (!gaps.isEmpty()) {
      Duration median = gaps.get(gaps.size() / 2);
      String of = "no write acknowledged after a leader's loss, of " + gaps.size() + ": ";
      lab.journal().figure(of + "median", median, MEDIAN_GAP);
      lab.journal().figure(of + "longest", gaps.getLast(), WORST_GAP);
      assertTrue(gaps.getLast().compareTo(CONSEQUENCES) < 0, "after " + gaps.getLast());
    }
  }
}
