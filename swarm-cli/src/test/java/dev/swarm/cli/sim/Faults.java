package dev.swarm.cli.sim;

/** Which faults exist in a world. Some worlds have few, so that one does not hide another. */
record Faults(
    boolean tasksFail,
    boolean enginesFail,
    boolean agentsDie,
    boolean machinesCrash,
    boolean networkCuts,
    boolean managersCrash,
    boolean leadershipMoves,
    boolean unknownOutcomes,
    boolean slowDisks,
    boolean stalls,
    boolean disksFill,
    boolean skewedClocks,
    boolean rolesChange,
    boolean clocksJump,
    boolean managersPart,
    boolean rootsRotate,
    boolean nodesLeave,
    boolean slowShutdowns,
    boolean starvation,
    boolean periodChanges) {

  /** Whether there are none of workers, of their machines, or of the way to whoever leads. */
  boolean spareWorkers() {
    return !(enginesFail
        || agentsDie
        || machinesCrash
        || networkCuts
        || stalls
        || unknownOutcomes
        || slowDisks
        || rolesChange
        || managersPart
        || nodesLeave
        || starvation);
  }

  static Faults draw(Chance chance, boolean stateful) {
    return draw(chance, chance.of(java.util.List.of(0, 15, 35, 60)), stateful);
  }

  /**
   * @param percent of all faults there are
   * @param stateful whether to include the faults that endanger the data of stateful services
   */
  static Faults draw(Chance chance, int percent, boolean stateful) {
    return new Faults(
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        chance.percent(percent),
        stateful && chance.percent(60),
        stateful && chance.percent(30),
        stateful && chance.percent(30));
  }

  /** Not where managers are nodes: they have no agents here that would renew a certificate. */
  @Override
  public boolean rootsRotate() {
    return rootsRotate && !rolesChange;
  }
}
