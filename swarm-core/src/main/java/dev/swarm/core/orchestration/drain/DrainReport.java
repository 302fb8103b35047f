package dev.swarm.core.orchestration.drain;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.service.MountWarnings;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.TaskMoves;
import dev.swarm.core.orchestration.move.VolumeDrain;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;
import dev.swarm.v1.DrainedTask.State;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reports which replicas have left a drained node, and what the others wait for. */
public final class DrainReport {
  private final Snapshot snapshot;
  private final Node node;
  private final Optional<Drain> drain;
  private final Instant now;

  private record Replica(String serviceName, ServiceId service, Slot slot) {
    static final Comparator<Replica> ORDER =
        Comparator.comparing(Replica::serviceName)
            .thenComparing(Replica::service)
            .thenComparing(Replica::slot);
  }

  private DrainReport(Snapshot snapshot, Node node, Instant now) {
    this.snapshot = snapshot;
    this.node = node;
    this.now = now;
    drain = DrainPolicy.of(node);
  }

  public static DrainStatus of(Snapshot snapshot, Node node, Instant now) {
    return new DrainReport(snapshot, node, now).status();
  }

  /** Returns one of the jobs' tasks that a drain of the node waits for. */
  public static Optional<Task> runningJob(Snapshot snapshot, Node node) {
    return snapshot.tasksOnInOrder(node.id()).filter(DrainPolicy::isRunningJob).findFirst();
  }

  private DrainStatus status() {
    DrainStatus.Builder status =
        DrainStatus.newBuilder()
            .setNodeId(node.id().value())
            .setHostname(node.name())
            .setDraining(node.isDrained());
    if (!node.isDrained()) {
      return status.build();
    }
    drain.ifPresent(found ->
        status
            .setStartedAt(Durations.toWire(found.startedAt()))
            .setDeadline(Durations.toWire(found.deadline())));
    replicas().forEach((replica, task) -> status.addTasks(describe(replica, task)));
    boolean pinnedStay =
        drain
            .filter(one -> one.keepVolumes() && one.stopUnplaceable() && !one.moveVolumes())
            .isPresent();
    status.addAllWarnings(DrainRisks.warnings(snapshot, node.id(), pinnedStay));
    if (snapshot.has(ClusterFeature.DATA_SAFETY)
        ? node.isDrainedWithoutData()
        : drain.filter(Drain::keepVolumes).isEmpty()) {
      status.addAllWarnings(MountWarnings.ofIdleData(snapshot, node));
    }
    status.setComplete(status.getTasksList().stream().allMatch(DrainedTask::getDone));
    drain
        .filter(Drain::moveVolumes)
        .ifPresent(found -> new VolumeDrain(snapshot, node.id()).report(found, status));
    return status.build();
  }

  /** Returns the replicas that the drain concerns, each with its task on the node. */
  private Map<Replica, TaskId> replicas() {
    Map<Replica, TaskId> replicas = new TreeMap<>(Replica.ORDER);
    snapshot
        .tasksOnInOrder(node.id())
        .filter(task -> task.slot() instanceof Slot.Replica || isJob(task))
        .filter(task -> runsHere(task) || leftDuringTheDrain(task))
        .sorted(Comparator.comparing(this::runsHere).thenComparing(task -> task.meta().createdAt()))
        .forEach(task ->
            replicas.put(new Replica(serviceName(task), task.serviceId(), task.slot()), task.id()));
    // A move outlasts its old task if the task history is short.
    for (Service service : snapshot.services().values()) {
      for (var entry : snapshot.tasksOf(service.id()).moves().active().entries()) {
        if (isOfThisDrain(entry.getValue())) {
          replicas.putIfAbsent(
              new Replica(service.name(), service.id(), entry.getKey()), entry.getValue().task());
        }
      }
    }
    return replicas;
  }

  private String serviceName(Task task) {
    return snapshot
        .services()
        .find(task.serviceId())
        .map(Service::name)
        .orElse(task.template().service().getName());
  }

  private boolean isOfThisDrain(Move move) {
    return move.isDrain() && move.from().equals(node.id());
  }

  /** A Down node will not report that the task has stopped, so its tasks count as gone. */
  private boolean runsHere(Task task) {
    return task.occupiesNode() && (task.isRunnable() || !node.isDown());
  }

  private static boolean isJob(Task task) {
    return task.template().jobIteration().isPresent();
  }

  private static boolean isCompletedJob(Task task) {
    return isJob(task) && task.isRunnable() && task.state() == TaskState.COMPLETE;
  }

  private boolean leftDuringTheDrain(Task task) {
    return isCompletedJob(task)
        ? drain.filter(found -> !task.endedAt().isBefore(found.startedAt())).isPresent()
        : wasDrained(task);
  }

  private boolean wasDrained(Task task) {
    Cause cause = task.attempt().cause();
    return !task.isRunnable()
        && (cause.equals(new Cause.Drained(node.id()))
            || cause instanceof Cause.DrainDeadline
            || (cause == Cause.Plain.VOLUME_CHANGED && DrainPolicy.movesVolumes(node)))
        && drain.filter(found -> task.meta().updatedAt().isBefore(found.startedAt())).isEmpty();
  }

  private DrainedTask describe(Replica replica, TaskId id) {
    Optional<Task> old = snapshot.tasks().find(id);
    List<Task> tasks = snapshot.tasksIn(replica.service(), replica.slot());
    Optional<Task> replacement =
        tasks.reversed().stream()
            .filter(task -> task.isRunnable() && !task.node().equals(node.id()))
            .findFirst();
    DrainedTask.Builder report =
        DrainedTask.newBuilder()
            .setTaskId(id.value())
            .setServiceId(replica.service().value())
            .setName(replica.serviceName() + "." + replica.slot())
            .setForced(
                old.filter(task -> task.attempt().cause() instanceof Cause.DrainDeadline)
                    .isPresent());
    replacement
        .filter(Task::isDispatched)
        .ifPresent(task -> report.setDestination(snapshot.nodeName(task.node())));
    Optional<TaskMoves.Progress> moving = progress(replica);
    if (moving.isPresent()) {
      report
          .setState(State.valueOf(moving.get().phase().name()))
          .setMessage(moving.get().waitingFor());
    } else if (old.filter(DrainReport::isCompletedJob).isPresent()) {
      report.setDone(true).setState(State.STOPPED).setMessage("completed");
    } else if (old.filter(this::runsHere).isEmpty()) {
      describeOutcome(replacement, report.setDone(true));
    } else if (old.get().isRunnable()) {
      report
          .setState(State.QUEUED)
          .setMessage(isJob(old.get()) ? "waiting for the job to finish" : "waiting to be moved");
    } else {
      report.setState(State.STOPPING).setMessage("waiting for the old task to stop");
    }
    return report.build();
  }

  /** Returns the progress of the replica's move, until the replacement has taken over. */
  private Optional<TaskMoves.Progress> progress(Replica replica) {
    return snapshot
        .slot(replica.service(), replica.slot())
        .move()
        .filter(this::isOfThisDrain)
        .flatMap(move ->
            snapshot
                .services()
                .find(replica.service())
                .map(service -> TaskMoves.of(snapshot, service, replica.slot(), move, now)))
        .filter(progress -> progress.phase() != TaskMoves.Phase.MONITORING);
  }

  private void describeOutcome(Optional<Task> replacement, DrainedTask.Builder report) {
    if (replacement.isEmpty()) {
      report.setState(State.STOPPED).setMessage("stopped");
      return;
    }
    Task next = replacement.get();
    if (next.state() == TaskState.RUNNING || next.state() == TaskState.COMPLETE) {
      report.setState(State.MOVED).setMessage("moved to " + report.getDestination());
      return;
    }
    boolean accepted = next.isUnscheduled() && drain.filter(Drain::stopUnplaceable).isPresent();
    if (!accepted && drain.filter(found -> found.paced() && found.isOverdue(now)).isPresent()) {
      report.setForced(true);
    }
    String error = next.maskedError();
    report
        .setState(State.STOPPED)
        .setMessage(
            "stopped; the new task is %s%s"
                .formatted(
                    next.isDispatched() ? "not running yet" : "pending",
                    error.isEmpty() ? "" : ": " + error));
  }
}
