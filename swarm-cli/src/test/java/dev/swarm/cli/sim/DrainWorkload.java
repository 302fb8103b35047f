package dev.swarm.cli.sim;

import dev.swarm.core.drain.DrainControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.orchestrator.TaskMoves;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.v1.DrainNodeRequest;

/**
 * Simulates operators who drain nodes and restart or rebalance tasks. The leader changes shortly
 * after most requests, while the moves are in progress.
 */
final class DrainWorkload {
  private final Simulation simulation;
  private final SimRandom simRandom;

  DrainWorkload(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  /** Sends requests until the fault phase ends. */
  void begin() {
    simulation
        .time()
        .after(
            simRandom.millis(2000, 10_000),
            () -> {
              if (simulation.faultsAreOn()) {
                request();
                begin();
              }
            });
  }

  private void request() {
    NodeId node = simRandom.of(simulation.hosts()).nodeId();
    boolean drained =
        simulation.invariants().newest().nodes().find(node).filter(Node::isDrained).isPresent();
    if (drained) {
      simulation.workload().activate(node);
    } else if (simRandom.oneIn(3)) {
      simulation.note("moves the tasks of " + node);
      simulation.workload().request(moveAll(node, simRandom.of(simulation.hosts()).nodeId()));
    } else {
      boolean stateful = simulation.statefulSpecs().isPresent();
      boolean stopPinned = stateful && simRandom.oneIn(2);
      boolean moveVolumes = simulation.volumeRequests().isPresent() && simRandom.percent(70);
      DrainNodeRequest drain =
          DrainNodeRequest.newBuilder()
              .setNodeId(node.value())
              .setDeadline(Durations.toWire(simRandom.millis(1000, 60_000)))
              .setAllowPending(simRandom.oneIn(3))
              .setStopPinned(stopPinned)
              .setLeaveVolumes(stateful && !stopPinned && !moveVolumes)
              .setMoveVolumes(moveVolumes)
              .build();
      simulation.note("drains " + node + (moveVolumes ? " with its volumes" : ""));
      simulation.workload().request(DrainControl.start(drain));
    }
    if (simRandom.percent(70)) {
      simulation.time().after(simRandom.millis(20, 2000), simulation.raft()::depose);
    }
  }

  /**
   * Rebalances the node's replicas to {@code target}, and restarts the tasks that cannot go there.
   */
  private static Decision<Boolean> moveAll(NodeId node, NodeId target) {
    return (draft, _) ->
        Verdict.accept(
            draft
                .tasksOnInOrder(node)
                .filter(task -> TaskMoves.canMove(draft, task))
                .map(
                    task ->
                        task.slot() instanceof Slot.Replica && !target.equals(node)
                            ? TaskMoves.rebalance(task, target)
                            : TaskMoves.restart(task))
                .toList(),
            _ -> true);
  }
}
