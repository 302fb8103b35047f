package dev.swarm.cli.sim;

import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;

/** Checks that each new or renewed fencing token is above those of all earlier Raft entries. */
record FencingTokenInvariant(Simulation simulation) implements InvariantChecker.Invariant {
  @Override
  public void check(Snapshot before, Snapshot after) {
    long issued = FencingTokens.at(before.cluster(), before.index());
    long highest = FencingTokens.at(after.cluster(), after.index());
    if (highest < issued) {
      simulation.reportViolation("the fencing tokens fell from " + issued + " to " + highest);
    }
    for (TaskInstance task : after.table(StoredKinds.TASK_INSTANCES).values()) {
      long token = task.info().getFencingToken();
      TaskInstance old = before.table(StoredKinds.TASK_INSTANCES).get(task.id());
      if ((old == null || old.info().getFencingToken() != token)
          && (token <= issued || token > highest)) {
        simulation.reportViolation(
            "task %s got the token %d, outside (%d, %d]"
                .formatted(task.id(), token, issued, highest));
      }
    }
  }
}
