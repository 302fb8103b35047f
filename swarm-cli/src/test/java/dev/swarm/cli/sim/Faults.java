package dev.swarm.cli.sim;

/**
 * The kinds of fault that are enabled in one simulation run. Some runs enable only a few, so that
 * one fault does not mask another.
 */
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

  /** Returns whether no enabled fault affects the workers or their connection to the leader. */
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
   * Chooses the faults at random.
   *
   * @param percent the probability with which each general fault is enabled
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

  /**
   * Returns false if roles change: managers are then nodes, but have no agent to renew a
   * certificate.
   */
  @Override
  public boolean rootsRotate() {
    return rootsRotate && !rolesChange;
  }
}
