package dev.swarm.core.store;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.v1.Canary;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of rolling updates that both the orchestrator and {@link UpdateProgress} apply. */
public final class UpdateRules {
  private UpdateRules() {}

  /** Returns the status of the service's last update; the default instance if there was none. */
  public static UpdateStatus status(Service service) {
    return service.updateStatus().orElse(UpdateStatus.getDefaultInstance());
  }

  /** Returns the state of the service's last update; UNKNOWN if there was none. */
  public static UpdateState state(Service service) {
    return status(service).getState();
  }

  public static boolean isRollback(Service service) {
    return switch (state(service)) {
      case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
      default -> false;
    };
  }

  /** Returns the rollback policy during a rollback, and otherwise the update policy. */
  public static UpdatePolicy policy(Service service) {
    return isRollback(service)
        ? UpdatePolicy.parse(service.spec().hasRollback(), service.spec().getRollback())
        : UpdatePolicy.parse(service.spec().hasUpdate(), service.spec().getUpdate());
  }

  /** Whether an update can reach the state COMPLETED although new tasks have failed. */
  public static boolean toleratesFailures(Service service) {
    UpdatePolicy policy = policy(service);
    return policy.failureAction() == FailureAction.CONTINUE || policy.maxFailureRatio() > 0;
  }

  /**
   * Whether an update skips the slot: it belongs to a global service, and its node accepts no new
   * task of that service. The slot is updated when the node is active again.
   */
  public static boolean skips(Service service, Slot slot, Function<NodeId, @Nullable Node> nodes) {
    if (!(slot instanceof Slot.OnNode(NodeId id))) {
      return false;
    }
    Node node = nodes.apply(id);
    return node != null && !node.isActive() && !service.isSystem();
  }

  /** Whether the service has an outdated task in a slot that an update does not skip. */
  public static boolean hasSlotsToUpdate(Snapshot snapshot, Service service) {
    for (Slot slot : snapshot.tasksOf(service.id()).outdated().keys()) {
      if (!skips(service, slot, snapshot.nodes()::get)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the status of an update whose canaries have yet to prove healthy. */
  public static UpdateStatus startingCanaries(Canary canary, Instant now) {
    return UpdateStatus.newBuilder()
        .setState(UpdateState.UPDATING)
        .setMessage("starting canaries")
        .setStartedAt(Durations.toWire(now))
        .setCanary(canary.toBuilder().setPhase(Canary.Phase.STARTING))
        .build();
  }

  /**
   * Returns the status of a rollback that starts now. Removing canaries restarts no other task, so
   * it leaves an earlier update that had not finished paused.
   */
  public static UpdateStatus.Builder startingRollback(
      Snapshot snapshot, Service service, String message, Instant now) {
    boolean unfinished = service.stable().isPresent() && hasSlotsToUpdate(snapshot, service);
    return UpdateStatus.newBuilder()
        .setState(unfinished ? UpdateState.ROLLBACK_PAUSED : UpdateState.ROLLBACK_STARTED)
        .setMessage(
            unfinished
                ? message
                    + "; the update before the canaries stays paused: run 'swarm service resume %s' to continue it"
                        .formatted(service.name())
                : message)
        .setStartedAt(Durations.toWire(now));
  }

  /** Whether the update stands still on purpose: a user paused it, or it waits for promotion. */
  public static boolean isHeld(UpdateStatus status) {
    return status.getPausedOnRequest() || status.getCanary().getPhase() == Canary.Phase.WAITING;
  }

  /**
   * Returns the changes that remove the slots' tasks. They are committed together with the end of a
   * canary update, because afterwards nothing tells which surplus slots must go.
   */
  public static List<Change> removals(
      Snapshot snapshot, Service service, Stream<? extends Slot> slots) {
    Cause cause = new Cause.SpecChanged(service.specVersion());
    return slots
        .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
        .filter(task -> task.desired().isBefore(TaskState.REMOVE))
        .<Change>map(task -> Change.AdvanceTask.desire(task.id(), TaskState.REMOVE, cause))
        .toList();
  }

  /**
   * Whether a task created by an update failed. A successful exit also counts if the restart
   * condition is "any", because such a task should keep running.
   */
  public static boolean failed(Service service, Task task) {
    boolean failed =
        switch (task.state()) {
          case FAILED, REJECTED ->
              !endedWithItsCopy(task) && TaskReason.of(task) != TaskReason.Plain.OWNER_ENDED;
          case COMPLETE ->
              service.template().policy().restart().condition() == RestartPolicy.Condition.ANY;
          case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING -> false;
          case SHUTDOWN, REMOVE, ORPHANED -> false;
        };
    return failed && !task.attempt().restart() && service.template().isCurrent(task);
  }

  /** Deploys restart the copies of an application, and no operator would resume the update. */
  public static boolean endedWithItsCopy(Task task) {
    return task.status().err().endsWith(TaskReason.ENGINE_RESTARTED_SUFFIX);
  }

  /**
   * Picks a replica's active task during an update: the newest running one, or else the oldest.
   *
   * @param old its outdated tasks, oldest first; not empty
   */
  public static Task serving(List<Task> old) {
    for (int i = old.size() - 1; i > 0; i--) {
      if (old.get(i).state() == TaskState.RUNNING) {
        return old.get(i);
      }
    }
    return old.getFirst();
  }
}
