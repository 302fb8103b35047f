package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.history.OperationHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Injects node faults, first alone and then during operator actions. Checks that no acknowledged
 * write is lost, no read is stale, each node reaches its role, and each replica finally runs
 * exactly once. {@code -Dtorture.faults=N} and {@code -Dtorture.actions=N} set the numbers of steps
 * (default: one of each kind), and {@code -Dtorture.seed=N} the random seed.
 */
@NeedsHosts
@FullSuiteOnly
@Tag("alone")
final class TortureIT {
  /** The hard limit on a write outage, which must hold even on a busy machine. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int WRITES_BETWEEN = 20;

  /** Most actions take about this long without a fault. */
  private static final int FAULT_DELAY_MILLIS_MAX = 2500;

  private final long seed = Long.getLong("torture.seed", 1);
  private final int faults = Integer.getInteger("torture.faults", Fault.values().length);
  private final int actions = Integer.getInteger("torture.actions", OperatorAction.values().length);
  private final Random random = new Random(seed);
  private final OperationHistory operationHistory = new OperationHistory();
  private final AcknowledgedWrites acknowledgedWrites = new AcknowledgedWrites();
  private final List<Fault> faultsOfRound = new ArrayList<>();
  private final List<OperatorAction> actionsOfRound = new ArrayList<>();

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void noAcknowledgedWriteIsLostUnderFaults() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("torture")) {
      ScenarioLog journal = testEnvironment.journal();
      journal.step("seed %d, %d faults, %d actions".formatted(seed, faults, actions));
      FaultTestCluster cluster = FaultTestCluster.start(testEnvironment);
      cluster.create("web", 6);
      cluster.create("worker", 3);
      Operator operator = new Operator(cluster, this::awaitWrites);
      try (var _ =
          new WorkloadClients(cluster.machines(), seed, operationHistory, acknowledgedWrites)) {
        awaitWrites();
        for (int i = 0; i < faults; i++) {
          injectFault(journal, cluster);
        }
        for (int i = 1; i <= actions; i++) {
          interruptAction(journal, cluster, operator, i);
        }
        journal.step("all has healed");
        cluster.awaitConvergence();
      }
      journal.step(acknowledgedWrites.count() + " writes were acknowledged");
      assertEquals(List.of(), operationHistory.violations());
    }
  }

  /** Injects one fault, usually into the leader, then reverts it and waits for writes to resume. */
  private void injectFault(ScenarioLog journal, FaultTestCluster cluster) {
    cluster.scale("web", 2 + random.nextInt(7));
    FaultTestNode leader = cluster.leader();
    Fault fault = nextFault();
    FaultTestNode hit = target(fault, cluster, leader, leader);
    journal.step(fault + " of " + hit + (hit == leader ? ", which leads" : ""));
    long struck = System.nanoTime();
    strike(fault, hit);
    awaitWrites();
    if (hit == leader && fault.forcesElection()) {
      Duration outage = acknowledgedWrites.longestGapSince(struck);
      assertTrue(outage.compareTo(MAX_OUTAGE) < 0, "no write was acknowledged for " + outage);
    }
  }

  /** Runs one action, and meanwhile injects a fault, usually into its subject or the leader. */
  private void interruptAction(
      ScenarioLog journal, FaultTestCluster cluster, Operator operator, int number) {
    cluster.scale("web", 2 + random.nextInt(7));
    FaultTestNode leader = cluster.leader();
    List<FaultTestNode> managers = shuffled(cluster.managers());
    OperatorAction action = nextAction(managers.size());
    journal.step(
        "%d: %s, of the managers %s, led by %s".formatted(number, action, managers, leader));
    OperatorAction.Prepared prepared =
        action.prepare(operator, managers, shuffled(cluster.workers()));
    Fault fault = nextFault();
    FaultTestNode hit = target(fault, cluster, leader, prepared.subject());
    Duration delay = Duration.ofMillis(random.nextInt(FAULT_DELAY_MILLIS_MAX));
    Concurrently.run(
        prepared.commands(),
        () -> {
          Poller.pause(delay);
          journal.step("%s of %s, while %s changes".formatted(fault, hit, prepared.subject()));
          strike(fault, hit);
          if (!hit.isLost()) {
            operator.unlock(hit);
          }
        });
    operator.startLostManagers();
    cluster.awaitRoles();
    awaitWrites();
  }

  private void strike(Fault fault, FaultTestNode hit) {
    fault.inject(hit);
    Poller.pause(Duration.ofMillis(3000 + random.nextInt(3000)));
    fault.heal(hit);
  }

  /** Each round has every kind of fault once, in shuffled order. */
  private Fault nextFault() {
    if (faultsOfRound.isEmpty()) {
      faultsOfRound.addAll(shuffled(List.of(Fault.values())));
    }
    return faultsOfRound.removeFirst();
  }

  /** Like {@link #nextFault}. Adds or removes a manager if no action of the round is possible. */
  private OperatorAction nextAction(int managers) {
    if (actionsOfRound.isEmpty()) {
      actionsOfRound.addAll(shuffled(List.of(OperatorAction.values())));
    }
    OperatorAction action =
        actionsOfRound.stream()
            .filter(candidate -> candidate.isPossibleWith(managers))
            .findFirst()
            .orElse(
                OperatorAction.PROMOTE.isPossibleWith(managers)
                    ? OperatorAction.PROMOTE
                    : OperatorAction.DEMOTE);
    actionsOfRound.remove(action);
    return action;
  }

  /** Chooses the leader, the subject or another machine, each in a third of the steps. */
  private FaultTestNode target(
      Fault fault, FaultTestCluster cluster, FaultTestNode leader, FaultTestNode subject) {
    List<FaultTestNode> able = shuffled(cluster.machines().stream().filter(fault::canHit).toList());
    FaultTestNode other =
        able.stream().filter(one -> one != leader && one != subject).findFirst().orElse(subject);
    FaultTestNode chosen = List.of(leader, subject, other).get(random.nextInt(3));
    return able.contains(chosen) ? chosen : able.getFirst();
  }

  private <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  private void awaitWrites() {
    int before = acknowledgedWrites.count();
    Poller.await(
        "clients write", LIMIT, () -> acknowledgedWrites.count() > before + WRITES_BETWEEN);
  }
}
