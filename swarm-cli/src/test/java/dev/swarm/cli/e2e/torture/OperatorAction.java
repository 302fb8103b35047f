package dev.swarm.cli.e2e.torture;

import dev.swarm.cli.e2e.lab.Concurrently;
import java.util.List;
import java.util.Locale;

/** The changes of the managers that {@link TortureIT} interrupts. All keep the five machines. */
enum OperatorAction {
  PROMOTE(1, 4),
  DEMOTE(2, 5),
  DEMOTE_AND_PROMOTE(2, 5),
  DEMOTE_TWO_AT_ONCE(3, 5),
  REPLACE_A_MANAGER(2, 4),
  LEAVE_AND_JOIN_AS_MANAGER(3, 5),
  JOIN_A_WORKER_AS_MANAGER(1, 4),
  REINSTALL(3, 5),
  CHANGE_ADDRESS(2, 5),
  ROTATE_CA(1, 5),
  // With fewer managers, a crash can lock the quorum before the operator has the key.
  TOGGLE_AUTOLOCK(3, 5),
  ROTATE_UNLOCK_KEY(3, 5),
  FORCE_NEW_CLUSTER(2, 5);

  /**
   * @param subject the machine that changes
   * @param commands run during the fault, and repeat until their effect shows
   */
  record Prepared(FaultTestNode subject, Runnable commands) {}

  private final int managersMin;
  private final int managersMax;

  OperatorAction(int managersMin, int managersMax) {
    this.managersMin = managersMin;
    this.managersMax = managersMax;
  }

  boolean isPossibleWith(int managers) {
    return managers >= managersMin && managers <= managersMax;
  }

  /** Does what precedes the commands. Changes the first of the {@code managers} or workers. */
  Prepared prepare(Operator operator, List<FaultTestNode> managers, List<FaultTestNode> workers) {
    FaultTestNode manager = managers.getFirst();
    return switch (this) {
      case PROMOTE -> new Prepared(workers.getFirst(), () -> operator.promote(workers.getFirst()));
      case DEMOTE -> new Prepared(manager, () -> operator.demote(manager));
      case DEMOTE_AND_PROMOTE ->
          new Prepared(
              manager,
              () -> {
                operator.demote(manager);
                operator.promote(manager);
              });
      case DEMOTE_TWO_AT_ONCE ->
          new Prepared(
              manager, () -> Concurrently.forEach(managers.subList(0, 2), operator::demote));
      case REPLACE_A_MANAGER ->
          new Prepared(
              manager,
              () ->
                  Concurrently.run(
                      () -> operator.demote(manager), () -> operator.promote(workers.getFirst())));
      case LEAVE_AND_JOIN_AS_MANAGER -> leaveAndJoin(operator, manager);
      case JOIN_A_WORKER_AS_MANAGER -> leaveAndJoin(operator, workers.getFirst());
      case REINSTALL -> {
        operator.reinstall(manager);
        yield new Prepared(manager, () -> operator.joinAsManager(manager));
      }
      case CHANGE_ADDRESS -> {
        manager.host().changeAddress();
        yield new Prepared(manager, () -> operator.advertiseAddress(manager));
      }
      case ROTATE_CA -> new Prepared(manager, operator::rotateCa);
      case TOGGLE_AUTOLOCK -> {
        boolean wanted = !operator.hasAutolock();
        yield new Prepared(manager, () -> operator.setAutolock(wanted));
      }
      case ROTATE_UNLOCK_KEY -> {
        operator.setAutolock(true);
        yield new Prepared(manager, operator::rotateUnlockKey);
      }
      case FORCE_NEW_CLUSTER -> {
        operator.loseQuorum(managers);
        FaultTestNode advised = operator.managerToRecoverFrom();
        yield new Prepared(advised, () -> operator.forceNewCluster(advised));
      }
    };
  }

  private static Prepared leaveAndJoin(Operator operator, FaultTestNode machine) {
    return new Prepared(
        machine,
        () -> {
          operator.leave(machine);
          operator.removeFormerNodes();
          operator.joinAsManager(machine);
        });
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
