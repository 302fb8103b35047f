package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The health of one service: how many of its replicas are running, missing or crash-looping.
 *
 * @param desired replicas that should have a running task; excludes tasks that completed normally
 * @param running replicas with a running task on a node that is not Down
 * @param overdue replicas without a running task for a minute, or with no restart attempts left;
 *     always 0 for a job
 * @param crashLooping replicas whose tasks keep failing
 * @param reason the latest error of one overdue or crash-looping replica; empty if there is none
 * @param pausedUpdate the status message of an update or rollback that a failure paused
 * @param stuckTasks the tasks that still run long after their stop grace period, each with its node
 * @param failedRun a job's latest failure since its last successful run
 * @param missedRun the latest time at which a scheduled job could not run, since its last success
 */
public record ServiceHealth(
    String name,
    int desired,
    int running,
    int overdue,
    int crashLooping,
    String reason,
    Optional<String> pausedUpdate,
    List<String> stuckTasks,
    Optional<String> failedRun,
    Optional<String> missedRun) {

  /** Returns the health of every service, sorted by name. */
  public static List<ServiceHealth> of(Snapshot state, Instant now) {
    return state.services().stream()
        .map(service -> of(state, service, now))
        .sorted(Comparator.comparing(ServiceHealth::name))
        .toList();
  }

  private static ServiceHealth of(Snapshot state, Service service, Instant now) {
    int desired = 0;
    int running = 0;
    List<ReplicaSlotHealth> overdue = new ArrayList<>();
    List<ReplicaSlotHealth> looping = new ArrayList<>();
    List<String> stuck = new ArrayList<>();
    for (Slot slot : state.tasksOf(service.id()).slots().keys()) {
      ReplicaSlotHealth health = new ReplicaSlotHealth(state, service, slot, now);
      health.stuckTasks().forEach(stuck::add);
      if (!health.isDesired()) {
        continue;
      }
      desired++;
      if (health.isRunning()) {
        running++;
      } else if (!service.mode().isJob() && health.isOverdue()) {
        overdue.add(health);
      }
      if (health.isCrashLooping()) {
        looping.add(health);
      }
    }
    return new ServiceHealth(
        service.name(),
        desired,
        running,
        overdue.size(),
        looping.size(),
        (looping.isEmpty() ? overdue : looping)
            .stream()
                .min(Comparator.comparing(ReplicaSlotHealth::slot))
                .map(ReplicaSlotHealth::reason)
                .orElse(""),
        service.updateStatus().filter(ServiceHealth::isPaused).map(UpdateStatus::getMessage),
        stuck.stream().sorted().toList(),
        RunHealth.failed(state, service),
        RunHealth.missed(service, now));
  }

  private static boolean isPaused(UpdateStatus status) {
    return !UpdateRules.isHeld(status)
        && (status.getState() == UpdateState.PAUSED
            || status.getState() == UpdateState.ROLLBACK_PAUSED);
  }

  /** Whether a replica has been missing for too long, or has no restart attempts left. */
  public boolean isBelowReplicas() {
    return overdue > 0;
  }

  public boolean isCrashLooping() {
    return crashLooping > 0;
  }

  public boolean isUpdatePaused() {
    return pausedUpdate.isPresent();
  }
}
