package dev.swarm.core.orchestration;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides which of a replica's tasks stays during and after an outage of a node. {@link
 * Rescheduler} starts a <em>stand-in</em> beside the original task. The stand-in stays if it runs
 * before the node returns, and the original stays otherwise. A task's cause marks it as a stand-in,
 * so a new leader needs no other state.
 */
final class Failover {
  /** The time for a node that has returned to report the result of a job's task. */
  static final Duration RESULT_WITHIN = Duration.ofSeconds(5);

  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final Plan.Builder plan;

  Failover(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
  }

  /**
   * Plans the shutdown of a task that another task of its slot makes unnecessary.
   *
   * @param runnable the slot's runnable tasks, oldest first
   */
  void resolve(List<Task> runnable) {
    for (int i = 1; i < runnable.size() && plan.isEmpty(); i++) {
      resolve(runnable.get(i - 1), runnable.get(i));
    }
  }

  private void resolve(Task original, Task next) {
    TaskReplacementVerdict verdict = verdict(original);
    boolean standIn = SlotAttempts.isStandIn(next);
    if (standIn && mayHaveFinished(original)) {
      stop(next, Cause.Plain.NODE_RETURNED);
    } else if (standIn && hasTakenOver(next)) {
      if (!awaitsResult(original, next)) {
        stop(original, next.attempt().cause());
      }
    } else if (verdict instanceof TaskReplacementVerdict.StrandedOnDownNode(Cause why)) {
      whileDown(original, next, why);
    } else if (!isReachable(original)) {
      return;
    } else if (standIn
        && verdict instanceof TaskReplacementVerdict.Stays
        && NodeReturn.isBack(snapshot, original)
        && !next.state().isTerminal()) {
      stop(next, Cause.Plain.NODE_RETURNED);
    } else if (verdict(next) instanceof TaskReplacementVerdict.StrandedOnDownNode(Cause why)) {
      stop(next, why);
    }
  }

  /**
   * {@code next} may also be the replacement that an update or a move created before the outage.
   */
  private void whileDown(Task original, Task next, Cause why) {
    if (!isReachable(next)) {
      return;
    }
    // A held task starts only after the original is marked for shutdown.
    if (ReplacementPolicy.canTakeOver(next) || next.isHeld()) {
      stop(original, why);
    } else if (!service.template().isCurrent(next)) {
      // The update skips this slot, and the outdated task may never become healthy.
      stop(next, Cause.Plain.SUPERSEDED);
    }
  }

  private boolean hasTakenOver(Task standIn) {
    return isCompletedJob(standIn)
        || ownsVolume(standIn)
        || (standIn.state() == TaskState.RUNNING && isReachable(standIn));
  }

  /** Once a task has run, its node has the replica's current data. */
  private static boolean ownsVolume(Task task) {
    return (task.attempt().hasRun() || task.state() == TaskState.COMPLETE)
        && Storage.of(task.template().spec()) == Storage.LOCAL;
  }

  /** Whether a job's original task may have completed during the outage, before its stand-in. */
  private boolean awaitsResult(Task original, Task standIn) {
    Node node = snapshot.nodes().get(original.node());
    if (!service.mode().isJob() || node == null || isCompletedJob(standIn) || ownsVolume(standIn)) {
      return false;
    }
    Instant until = node.isReady() ? node.status().since().plus(RESULT_WITHIN) : Instant.MAX;
    if (now.isBefore(until)) {
      plan.wakeAt(until);
    }
    return now.isBefore(until);
  }

  private static boolean isCompletedJob(Task task) {
    return task.desired() == TaskState.COMPLETE && task.state() == TaskState.COMPLETE;
  }

  private static boolean mayHaveFinished(Task task) {
    return isCompletedJob(task) || TaskReason.of(task) == TaskReason.Plain.OUTCOME_UNKNOWN;
  }

  private boolean isReachable(Task task) {
    return task.occupiesNode() && !EngineOutage.isDownOrReleased(snapshot, task);
  }

  private TaskReplacementVerdict verdict(Task task) {
    return TaskReplacementVerdict.of(snapshot, task, service, now);
  }

  private void stop(Task task, Cause cause) {
    plan.add(Command.callOff(task.id(), TaskState.SHUTDOWN, cause));
  }

  /**
   * Returns when a replacement may start if its predecessor's node failed during the shutdown. The
   * predecessor may still write to shared storage, or do work that must not be done twice.
   */
  static Instant afterNodeLoss(
      Snapshot snapshot, Service service, Task stopping, Instant downSince) {
    boolean exclusive =
        VolumeRule.storage(snapshot, stopping) == Storage.SHARED
            || RescheduleDelay.runsOnce(service.mode(), stopping.template().policy());
    if (!exclusive || !stopping.meta().updatedAt().isBefore(downSince)) {
      return Instant.MIN;
    }
    Instant limit = downSince.plus(RescheduleDelay.SHARED_STORAGE);
    Instant configured = VolumeRule.delay(snapshot, service, stopping).endsAt(downSince);
    return configured.isBefore(limit) ? configured : limit;
  }
}
