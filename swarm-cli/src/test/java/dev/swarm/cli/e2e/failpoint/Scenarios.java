package dev.swarm.cli.e2e.failpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.failpoint.Scenario.Action;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.host.NodeThreads;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RaftMemberStatus.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The actions that {@link ManagerChangesIT} interrupts. The leader is m1, unless it has failed. */
final class Scenarios {
  static final List<Scenario> ALL =
      List.of(
          scenario("join as second", Scenarios::joinAsSecond),
          scenario(
              "promote with one of three down and a compacted log", Scenarios::promoteWithOneDown),
          scenario("promote the first manager again", Scenarios::promoteFirstManagerAgain),
          scenario("demote one of two", scenarios -> scenarios.demote(2, "m2")),
          scenario("demote the leader of three", scenarios -> scenarios.demote(3, "m1")),
          scenario("demote with one of four down", Scenarios::demoteWithOneDown),
          scenario("demote two of five at once", Scenarios::demoteTwo),
          scenario("demote more than the quorum allows", Scenarios::demoteTooMany),
          scenario("demote just after a failure", Scenarios::demoteAfterFailure),
          scenario("demote while another joins", Scenarios::demoteDuringJoin),
          scenario("demote and promote in turn", Scenarios::demoteAndPromote),
          scenario("return after a demotion and a promotion", Scenarios::returnPromoted),
          scenario("return to an unknown manager", Scenarios::returnToUnknownManager),
          scenario("leave and remove", Scenarios::leaveAndRemove),
          scenario("reinstall at the same address", Scenarios::reinstall),
          scenario("lose the Raft log", Scenarios::loseRaftLog),
          scenario("move one of two", scenarios -> scenarios.move(2, "m2")),
          scenario("move the leader of three", scenarios -> scenarios.move(3, "m1")),
          scenario("rotate the CA", Scenarios::rotateCa),
          scenario("enable autolock", Scenarios::enableAutolock),
          scenario("rotate the unlock key", Scenarios::rotateUnlockKey),
          scenario("rotate the Raft key of a sole manager", Scenarios::rotateSoleManagersKey),
          scenario("return after a rotation of the Raft key", Scenarios::returnAfterKeyRotation),
          scenario("join during a rotation of the Raft key", Scenarios::joinDuringKeyRotation),
          scenario("force a new cluster", Scenarios::forceNewCluster));

  private final Checks checks;
  private final Operator operator;
  private final TrialSwarm swarm;

  private Scenarios(Checks checks) {
    this.checks = checks;
    operator = checks.operator();
    swarm = checks.swarm();
  }

  private static Scenario scenario(String name, Function<Scenarios, Action> prepare) {
    return new Scenario(name, checks -> prepare.apply(new Scenarios(checks)));
  }

  private Action joinAsSecond() {
    Machine joining = swarm.add("m2");
    return new Action(joining, () -> operator.join(joining, NodeRole.MANAGER));
  }

  private Action promoteWithOneDown() {
    operator.writeMegabytes(17);
    operator.growTo(3).crash();
    Machine promoted = swarm.add("m4");
    operator.join(promoted, NodeRole.WORKER);
    return new Action(promoted, () -> operator.promote(promoted));
  }

  /** The log's first batches list m1 as the only voter. */
  private Action promoteFirstManagerAgain() {
    Machine first = swarm.machine("m1");
    operator.writeMegabytes(5);
    operator.growTo(2);
    operator.demote(first);
    checks.awaitRoles();
    checks.awaitService();
    return new Action(first, () -> operator.promote(first));
  }

  private Action demote(int managers, String name) {
    operator.growTo(managers);
    Machine demoted = swarm.machine(name);
    return new Action(demoted, () -> operator.demote(demoted));
  }

  private Action demoteWithOneDown() {
    operator.growTo(4).crash();
    return demote(4, "m3");
  }

  private Action demoteTwo() {
    List<Machine> demoted = List.of(operator.growTo(4), operator.growTo(5));
    return new Action(demoted, () -> Operator.concurrently(demoted, operator::demote));
  }

  /** Each demotion alone keeps the quorum. The second must wait for the failed manager. */
  private Action demoteTooMany() {
    List<Machine> demoted = List.of(operator.growTo(2), operator.growTo(3));
    Machine failed = operator.growTo(4);
    failed.crash();
    swarm.await(
        "the failure shows",
        () ->
            operator.client().nodes().get(failed.id()).getManagerStatus().getReachability()
                == Reachability.UNREACHABLE);
    return demoteUntilReturn(demoted, failed);
  }

  /** The leader accepts the demotion, because it has not noticed the failure yet. */
  private Action demoteAfterFailure() {
    Machine demoted = operator.growTo(2);
    Machine failed = operator.growTo(3);
    failed.crash();
    return demoteUntilReturn(List.of(demoted), failed);
  }

  private Action demoteUntilReturn(List<Machine> demoted, Machine failed) {
    CompletableFuture<Void> demotions =
        CompletableFuture.runAsync(
            () -> Operator.concurrently(demoted, operator::demote), NodeThreads::start);
    for (int round = 0; round < 4; round++) {
      Poller.pause(Duration.ofSeconds(1));
      swarm.await("the quorum remains", () -> checks.workload().write(swarm.machine("m1")));
    }
    return new Action(
        failed,
        () -> {
          operator.start(failed);
          demotions.join();
        });
  }

  private Action demoteDuringJoin() {
    Machine demoted = operator.growTo(3);
    List<Machine> both = List.of(demoted, swarm.add("m4"));
    return new Action(
        both,
        () ->
            Operator.concurrently(
                both,
                machine -> {
                  if (machine == demoted) {
                    operator.demote(machine);
                  } else {
                    operator.join(machine, NodeRole.MANAGER);
                  }
                }));
  }

  private Action demoteAndPromote() {
    Machine machine = operator.growTo(3);
    return new Action(machine, () -> changeRoleTwice(machine));
  }

  private void changeRoleTwice(Machine machine) {
    operator.demote(machine);
    operator.awaitRecordedRole(machine);
    operator.promote(machine);
    operator.awaitRecordedRole(machine);
  }

  private Action returnPromoted() {
    Machine offline = operator.growTo(3);
    offline.crash();
    changeRoleTwice(offline);
    return new Action(offline, () -> operator.start(offline));
  }

  /** m3 is off while m4 replaces m2, and returns when m1 has failed. */
  private Action returnToUnknownManager() {
    Machine offline = operator.growTo(3);
    offline.crash();
    operator.growTo(4);
    operator.demote(swarm.machine("m2"));
    checks.awaitRoles();
    checks.awaitService();
    swarm.machine("m1").crash();
    return new Action(offline, () -> operator.start(offline));
  }

  private Action leaveAndRemove() {
    Machine leaving = operator.growTo(3);
    String id = leaving.id();
    return new Action(
        leaving,
        () -> {
          operator.leave(leaving);
          operator.remove(id);
        });
  }

  private Action reinstall() {
    Machine machine = operator.growTo(3);
    String lost = operator.reinstall(machine);
    return new Action(
        machine,
        () -> {
          operator.join(machine, NodeRole.MANAGER);
          swarm.await(
              "health misses only the lost node",
              () -> {
                List<ManagerHealth> managers =
                    swarm.machine("m2").node().checkHealth().facts().managers();
                assertEquals(
                    List.of(lost),
                    managers.stream()
                        .filter(manager -> manager.answer().isEmpty())
                        .map(ManagerHealth::id)
                        .toList());
                return true;
              });
          operator.remove(lost);
        });
  }

  /** The node keeps its certificate and keys. The action is the remedy that its error gives. */
  private Action loseRaftLog() {
    Machine machine = operator.growTo(3);
    machine.crash();
    machine.lose("swarm/manager/raft");
    operator.start(machine);
    swarm.await(
        "the manager refuses to start",
        () -> machine.node().status().error().contains("its Raft log is missing"));
    return new Action(
        machine,
        () -> {
          operator.demote(machine);
          operator.awaitWorker(machine);
          operator.promote(machine);
        });
  }

  private Action move(int managers, String name) {
    operator.growTo(managers);
    Machine moving = swarm.machine(name);
    return new Action(moving, () -> operator.changeAddress(moving));
  }

  private Action rotateCa() {
    return new Action(operator.growTo(3), operator::rotateCa);
  }

  private Action enableAutolock() {
    return rotatingKey(operator.growTo(3), operator::enableAutolock);
  }

  private Action rotateUnlockKey() {
    operator.enableAutolock();
    return rotatingKey(operator.growTo(3), operator::rotateUnlockKey);
  }

  private Action rotateSoleManagersKey() {
    return rotatingKey(swarm.machine("m1"), operator::enableAutolock);
  }

  /** The other managers have deleted the old key, and the entry that replaced it. */
  private Action returnAfterKeyRotation() {
    Machine offline = operator.growTo(3);
    offline.crash();
    LogKeys earlier = LogKeys.copyFrom(swarm.machine("m1"));
    operator.enableAutolock();
    earlier.awaitRetired(checks.running());
    return retiring(earlier, offline, () -> operator.start(offline));
  }

  private Action joinDuringKeyRotation() {
    operator.growTo(2);
    Machine joining = swarm.add("m3");
    return rotatingKey(
        joining,
        () -> {
          CompletableFuture<Void> rotation =
              CompletableFuture.runAsync(operator::enableAutolock, NodeThreads::start);
          operator.join(joining, NodeRole.MANAGER);
          rotation.join();
        });
  }

  private Action rotatingKey(Machine changing, Runnable command) {
    return retiring(LogKeys.copyFrom(swarm.machine("m1")), changing, command);
  }

  /** The action lasts until each manager has deleted the old key, so those steps count too. */
  private Action retiring(LogKeys earlier, Machine changing, Runnable command) {
    return new Action(
        changing,
        () -> {
          command.run();
          earlier.awaitRetired(operator.managers());
        });
  }

  /** Two of four managers survive, and only m3 has all acknowledged writes. */
  private Action forceNewCluster() {
    Machine newest = operator.growTo(3);
    Machine outdated = operator.growTo(4);
    outdated.crash();
    checks.awaitService();
    swarm.machine("m1").crash();
    swarm.machine("m2").crash();
    operator.start(outdated);
    Operator.concurrently(
        List.of(outdated, newest),
        survivor -> {
          String advice = survivor.node().health().problems().getFirst();
          assertTrue(
              advice.contains("--force-new-cluster")
                  && advice.endsWith("(" + newest.address() + ")"),
              advice);
        });
    return new Action(newest, () -> operator.forceNewCluster(newest));
  }
}
