package dev.swarm.cli.sim;

/**
 * The kinds of fault that are enabled in one simulation run. Some runs enable only a few, so that
 * one fault does not mask another.
 */
record EnabledFaults(
    boolean tasksFail,
    boolean enginesFail,
    boolean agentsDie,
    boolean machinesCrash,
    boolean networkPartitions,
    boolean managersCrash,
    boolean leadershipMoves,
    boolean unknownOutcomes,
    boolean slowDisks,
    boolean stalls,
    boolean disksFill,
    boolean skewedClocks,
    boolean rolesChange,
    boolean clocksJump,
    boolean managerPartitions,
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
        || networkPartitions
        || stalls
        || unknownOutcomes
        || slowDisks
        || rolesChange
        || managerPartitions
        || nodesLeave
        || starvation);
  }

  static EnabledFaults draw(SimRandom simRandom, boolean stateful) {
    return draw(simRandom, simRandom.of(java.util.List.of(0, 15, 35, 60)), stateful);
  }

  /**
   * Chooses the faults at random.
   *
   * @param percent the probability with which each general fault is enabled
   * @param stateful whether to include the faults that endanger the data of stateful services
   */
  static EnabledFaults draw(SimRandom simRandom, int percent, boolean stateful) {
    return new EnabledFaults(
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        simRandom.percent(percent),
        stateful && simRandom.percent(60),
        stateful && simRandom.percent(30),
        stateful && simRandom.percent(30));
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
