package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Rejection;
import java.util.Optional;

/** Refuses a spec that adds tasks beyond the {@link TaskLimit}. Any other change may exceed it. */
final class TaskLimitAdmission {
  private TaskLimitAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    Snapshot state = change.state();
    int before = change.old().map(old -> TaskLimit.demand(state, old.mode())).orElse(0);
    int after = TaskLimit.demand(state, ServiceMode.parse(change.spec()));
    if (after <= before || change.origin() == SpecChange.Origin.ADOPTION) {
      return Checks.OK;
    }
    long others = TaskLimit.demand(state) - before;
    return TaskLimit.of(state)
        .filter(limit -> others + after > limit.tasks())
        .map(limit ->
            Refuse.invalid(
                "cannot give service %s %d %s: %s, and the other services have %d. Ask for fewer tasks, or %s"
                    .formatted(
                        change.spec().getAnnotations().getName(),
                        after,
                        after == 1 ? "task" : "tasks",
                        limit.describe(),
                        others,
                        TaskLimit.remedy(others + after))));
  }
}
