package dev.swarm.cli.sim;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a task on a Down node is not shut down too early. The reschedule delay and any hold
 * after a mass failure must have passed. A replacement must have a node, unless the service uses
 * {@code --on-disconnect}.
 */
final class RescheduleInvariant implements InvariantChecker.Invariant {
  static final String TOO_EARLY = "before its reschedule delay";
  static final String DURING_HOLD = "during the hold after a mass failure";
  static final String NO_REPLACEMENT = "although no replacement has a node";

  private static final Duration MASS_WINDOW = Duration.ofSeconds(10);
  private static final Duration MASS_HOLD = Duration.ofSeconds(30);

  private final Simulation simulation;

  /** The nodes of a mass failure that are still Down, with the time at which each was marked. */
  private final Map<NodeId, Instant> held = new HashMap<>();

  RescheduleInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    held.entrySet()
        .removeIf(node -> !downSince(after, node.getKey()).equals(Optional.of(node.getValue())));
    for (Task task : after.tasks().values()) {
      Task old = before.tasks().get(task.id());
      if (old == null && SlotAttempts.isStandIn(task)) {
        after.tasksIn(task.serviceId(), task.slot()).stream()
            .filter(Task::isRunnable)
            .forEach(original ->
                downSince(after, original.node())
                    .filter(_ -> !original.id().equals(task.id()))
                    .ifPresent(since -> checkWait(before, after, original, since)));
      }
      if (old != null
          && old.isRunnable()
          && old.occupiesNode()
          && task.desired() == TaskState.SHUTDOWN) {
        switch (task.attempt().cause()) {
          case Cause.NodeDown(NodeId _, Instant since) -> check(before, after, task, since);
          case Cause.MassFailure(NodeId _, Instant since) -> check(before, after, task, since);
          default -> {}
        }
      }
    }
    noteMassFailure(after);
  }

  private void check(Snapshot before, Snapshot after, Task task, Instant since) {
    Duration waited = Duration.between(since, after.at());
    // A mass failure or a longer delay that follows a stand-in's creation does not hold it back.
    if (before.tasksIn(task.serviceId(), task.slot()).stream()
        .filter(other -> SlotAttempts.isStandIn(other) && !other.id().equals(task.id()))
        .flatMap(other -> after.tasks().find(other.id()).stream())
        .anyMatch(other -> other.attempt().hasRun())) {
      return;
    }
    // A cluster volume leaves before a replacement can run, and also for another replica's sake.
    if (Mounts.clusterVolumes(task.template().spec()).findAny().isPresent()) {
      if (task.attempt().hasRun()
          && after.nodes().find(task.node()).filter(Node::isDrained).isEmpty()) {
        checkWait(before, after, task, since);
      }
      return;
    }
    checkWait(before, after, task, since);
    boolean fenced = OnDisconnect.of(task.template().service()).isPresent();
    boolean replaced =
        after.tasksIn(task.serviceId(), task.slot()).stream()
            .anyMatch(other ->
                !other.node().isNone()
                    && !other.node().equals(task.node())
                    && isLive(before, other));
    // One entry can hold a stand-in's failure, its removal, and the report that the node rebooted.
    replaced |=
        !after.down().contains(task.node())
            && before.tasksIn(task.serviceId(), task.slot()).stream()
                .anyMatch(other ->
                    SlotAttempts.isStandIn(other)
                        && other.occupiesNode()
                        && !after.tasks().contains(other.id()));
    // A job gives up on the node if it is scheduled and global, or if its run is from a backup.
    boolean isScheduled = task.template().service().containsLabels(Schedule.LABEL);
    boolean givesUp =
        (isScheduled && task.slot() instanceof Slot.OnNode) || isOfRestoredRun(before, task);
    if (!fenced && !replaced && !givesUp) {
      broken(task, waited, NO_REPLACEMENT);
    }
    boolean freesWriter =
        after
            .services()
            .find(task.serviceId())
            .filter(owner -> SidecarInvariant.hasWritingSidecar(after, owner))
            .isPresent();
    // A stand-in gets a fixed address only once the original is given up.
    boolean hasFixedAddress = FixedAddress.isUsedBy(task.template().spec());
    if (!fenced && !freesWriter && !hasFixedAddress && onlyAStandInStarts(after, task)) {
      broken(task, waited, "before its stand-in runs");
    }
  }

  private static boolean isOfRestoredRun(Snapshot snapshot, Task task) {
    return snapshot
        .services()
        .find(task.serviceId())
        .flatMap(JobRuns::active)
        .filter(run -> JobRuns.isRestored(snapshot, run))
        .isPresent();
  }

  private void checkWait(Snapshot before, Snapshot after, Task task, Instant since) {
    Duration waited = Duration.between(since, after.at());
    if (held.containsKey(task.node()) && waited.compareTo(MASS_HOLD) < 0) {
      broken(task, waited, DURING_HOLD);
    }
    // One entry may also hold a change of the service, before or after the shutdown.
    List<Service> versions =
        Stream.of(before, after)
            .flatMap(s -> s.services().find(task.serviceId()).stream())
            .toList();
    if (task.slot() instanceof Slot.Replica
        && versions.stream()
            .map(service -> Mounts.rescheduleDelay(before, service.spec(), task))
            .allMatch(delay -> delay.isPositive() && waited.compareTo(delay) < 0)) {
      broken(task, waited, TOO_EARLY);
    }
  }

  private static boolean onlyAStandInStarts(Snapshot after, Task task) {
    List<Task> others =
        after.tasksIn(task.serviceId(), task.slot()).stream().filter(Task::isRunnable).toList();
    return task.state() == TaskState.RUNNING
        && after.down().contains(task.node())
        && others.size() == 1
        && SlotAttempts.isStandIn(others.getFirst())
        && !others.getFirst().isHeld()
        && others.getFirst().state().isBefore(TaskState.RUNNING);
  }

  private static boolean isLive(Snapshot before, Task task) {
    return before.tasks().find(task.id()).map(Task::isRunnable).orElse(true);
  }

  private void noteMassFailure(Snapshot now) {
    Map<NodeId, Instant> recent = new HashMap<>();
    for (SimWorkerHost host : simulation.hosts()) {
      downSince(now, host.nodeId())
          .filter(_ -> host.role() == NodeRole.WORKER)
          .filter(since -> !since.isAfter(now.at()) && since.plus(MASS_WINDOW).isAfter(now.at()))
          .ifPresent(since -> recent.put(host.nodeId(), since));
    }
    if (recent.size() > 1 && recent.size() * 3 > now.nodes().size()) {
      held.putAll(recent);
    }
  }

  private static Optional<Instant> downSince(Snapshot snapshot, NodeId node) {
    return snapshot.nodes().find(node).filter(Node::isDown).map(down -> down.status().since());
  }

  private void broken(Task task, Duration waited, String what) {
    simulation.reportViolation(
        "task %s is shut down %s after its node went Down, %s".formatted(task.id(), waited, what));
  }
}
