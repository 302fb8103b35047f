package dev.swarm.cli.e2e.failpoint;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.host.NodeThreads;
import dev.swarm.node.LocalRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs a scenario in a new swarm, with at most one interruption, and checks the outcome. */
final class Trial {
  /** Long enough for a leader without a majority to step down, and for an election. */
  private static final Duration OUTAGE_MIN = Duration.ofSeconds(4);

  private final TrialSwarm swarm;
  private final Operator operator;
  private final Workload workload;
  private final Checks checks;

  Trial(TrialSwarm swarm) {
    this.swarm = swarm;
    operator = new Operator(swarm);
    workload = new Workload(swarm);
    checks = new Checks(swarm, operator, workload);
  }

  /** Returns the interruptions that were possible, which include the planned one if it happened. */
  List<Interruption> run(Scenario scenario, Optional<Interruption> planned)
      throws InterruptedException {
    try (workload) {
      var _ = operator.init();
      checks.awaitService();
      Scenario.Action action = scenario.prepare().apply(checks);
      workload.start();
      List<Interruption> possible = interrupt(action, planned);
      workload.startWriting();
      checks.awaitRoles();
      checks.awaitService();
      if (planned.isEmpty()
          || operator.client().cluster().getSpec().getEncryptionConfig().getAutoLockManagers()) {
        coldStart();
      }
      loseManagers(checks.awaitTrueHealth());
      workload.verify();
      return possible;
    }
  }

  private List<Interruption> interrupt(Scenario.Action action, Optional<Interruption> planned) {
    List<Machine> voters = operator.managers();
    Failpoints failpoints = swarm.failpoints;
    CompletableFuture<Void> repaired =
        failpoints
            .injected()
            .thenAcceptAsync(fault -> repair(fault, voters, action.changing()), NodeThreads::start);
    failpoints.arm(action.changing(), planned, workload::burst);
    List<Interruption> possible;
    try {
      action.commands().run();
      checks.awaitRoles();
    } finally {
      possible = failpoints.disarm();
      if (failpoints.injected().isDone()) {
        repaired.join();
      }
    }
    return possible;
  }

  private void repair(Interruption interruption, List<Machine> voters, List<Machine> changing) {
    workload.startWriting();
    Machine machine = swarm.machine(interruption.machine());
    Poller.pause(OUTAGE_MIN);
    if (machine.isPartitioned() && machine.role() == LocalRole.LEADER && workload.read(machine)) {
      workload.acceptBystanderDown();
    }
    swarm.await(
        "a majority serves during the fault",
        () ->
            !hasMajority(voters, changing)
                || swarm
                    .machines()
                    .filter(Trial::canVote)
                    .anyMatch(manager -> workload.write(manager) && workload.read(manager)));
    switch (interruption.fault()) {
      case CRASH -> operator.start(machine);
      case PARTITION -> machine.setPartitioned(false);
    }
  }

  /**
   * Assumes the worst about the changing machines: those that can vote are no voters at the moment,
   * and the others are.
   */
  private boolean hasMajority(List<Machine> voters, List<Machine> changing) {
    List<Machine> counted =
        Stream.concat(
                voters.stream()
                    .filter(
                        voter -> !changing.contains(voter) && operator.managers().contains(voter)),
                changing.stream().filter(machine -> !canVote(machine)))
            .toList();
    return counted.stream().filter(Trial::canVote).count()
        > (counted.size() + operator.lostVoters()) / 2;
  }

  private static boolean canVote(Machine machine) {
    return machine.isConnected() && machine.runsManager();
  }

  private void coldStart() {
    List<Machine> managers = checks.running();
    managers.forEach(Machine::crash);
    Operator.concurrently(managers, operator::start);
    checks.awaitService();
  }

  /** Tests health's claim, beginning with the leader. */
  private void loseManagers(int count) {
    List<Machine> leaderFirst =
        Stream.concat(swarm.leader().stream(), checks.running().stream()).distinct().toList();
    leaderFirst.subList(0, count).forEach(Machine::crash);
    checks.awaitService();
  }
}
