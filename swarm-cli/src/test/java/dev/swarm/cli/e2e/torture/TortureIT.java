package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.history.OperationHistory;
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
 * Injects node faults and checks that no acknowledged write is lost, no read is stale, and each
 * replica finally runs exactly once. {@code -Dtorture.faults=N} sets the number of faults (default:
 * one of each kind), and {@code -Dtorture.seed=N} the random seed.
 */
@NeedsHosts
@FullSuiteOnly
final class TortureIT {
  /** The hard limit on a write outage, which must hold even on a busy machine. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int WRITES_BETWEEN = 20;

  private final long seed = Long.getLong("torture.seed", 1);
  private final int faults = Integer.getInteger("torture.faults", Fault.values().length);
  private final Random random = new Random(seed);
  private final OperationHistory operationHistory = new OperationHistory();
  private final AcknowledgedWrites acknowledgedWrites = new AcknowledgedWrites();

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noAcknowledgedWriteIsLostUnderFaults() throws InterruptedException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("torture")) {
      testEnvironment.journal().step("seed " + seed + ", " + faults + " faults");
      FaultTestCluster faultTestCluster = FaultTestCluster.start(testEnvironment);
      faultTestCluster.create("web", 6);
      faultTestCluster.create("worker", 3);
      try (var _ =
          new WorkloadClients(
              faultTestCluster.managers(), seed, operationHistory, acknowledgedWrites)) {
        awaitWrites();
        for (int i = 0; i < faults; i++) {
          injectFault(testEnvironment, faultTestCluster, kind(i));
        }
        testEnvironment.journal().step("all has healed");
        faultTestCluster.awaitConvergence();
      }
      testEnvironment.journal().step(acknowledgedWrites.count() + " writes were acknowledged");
      assertEquals(List.of(), operationHistory.violations());
    }
  }

  private List<Fault> kinds = List.of();

  /** Returns the next fault. Each round has every kind once, in shuffled order. */
  private Fault kind(int number) {
    int of = number % Fault.values().length;
    if (of == 0) {
      kinds = new ArrayList<>(Arrays.asList(Fault.values()));
      Collections.shuffle(kinds, random);
    }
    return kinds.get(of);
  }

  /** Injects one fault, usually into the leader, then reverts it and waits for writes to resume. */
  private void injectFault(
      TestEnvironment testEnvironment, FaultTestCluster faultTestCluster, Fault fault) {
    faultTestCluster.scale("web", 2 + random.nextInt(7));
    FaultTestNode leader = faultTestCluster.leader();
    boolean hitsLeader = fault.canHit(leader) && random.nextInt(3) > 0;
    FaultTestNode hit = hitsLeader ? leader : any(faultTestCluster.machines(), fault, leader);
    testEnvironment.journal().step(fault + " of " + hit + (hit == leader ? ", which leads" : ""));
    long struck = System.nanoTime();
    fault.inject(hit);
    Poller.pause(Duration.ofMillis(3000 + random.nextInt(3000)));
    fault.heal(hit);
    awaitWrites();
    if (hit == leader && fault.forcesElection()) {
      Duration outage = acknowledgedWrites.longestGapSince(struck);
      assertTrue(outage.compareTo(MAX_OUTAGE) < 0, "no write was acknowledged for " + outage);
    }
  }

  private FaultTestNode any(List<FaultTestNode> machines, Fault fault, FaultTestNode except) {
    List<FaultTestNode> able =
        machines.stream().filter(one -> one != except && fault.canHit(one)).toList();
    return able.isEmpty() ? except : able.get(random.nextInt(able.size()));
  }

  private void awaitWrites() {
    int before = acknowledgedWrites.count();
    Poller.await(
        "clients write", LIMIT, () -> acknowledgedWrites.count() > before + WRITES_BETWEEN);
  }
}
