package dev.swarm.core.orchestration;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.List;

/**
 * Replaces a service's tasks for a reason other than its rolling update: an exit, an eviction, a
 * Down node, a move or a new number of shards. One instance serves one plan.
 *
 * <p>A replacement gets the current spec, so the first one begins an update that is due. With the
 * last outdated task gone, no update would begin, and no failure action would apply.
 */
final class TaskReplacer {
  private final Snapshot snapshot;
  private final ServiceId service;
  private final Instant now;
  private final Plan.Builder plan;
  private boolean updateChecked;

  TaskReplacer(Snapshot snapshot, ServiceId service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
  }

  /** Plans the commands that stop the slot's task, create its replacement, or do both. */
  void replace(Slot slot, List<Command> commands) {
    if (!updateChecked && snapshot.tasksOf(service).runnable().contains(slot)) {
      updateChecked = true;
      RollingUpdater.beginIfDue(
          snapshot, snapshot.services().find(service).orElseThrow(), now, plan);
    }
    commands.forEach(plan::add);
  }
}
