package dev.swarm.core.orchestration;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.PlacementRuleEnforcer;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The verdict on whether a task may stay on its node, must wait, or must be replaced. */
sealed interface TaskReplacementVerdict {
  TaskReplacementVerdict FIT = new Stays();

  record Stays() implements TaskReplacementVerdict {}

  /**
   * The task stays for now. Either its node is Down, and its reschedule delay or a mass-failure
   * hold has not ended; or its node is draining, and it is a running job or a global task that must
   * outlast the replicas.
   */
  record Held(Instant until) implements TaskReplacementVerdict {}

  /**
   * The task's node is Down or has an {@link EngineOutage}, and the reschedule delay has passed.
   * The task is not shut down until a replacement runs on another node; see {@link Failover}.
   */
  record StrandedOnDownNode(Cause why) implements TaskReplacementVerdict {}

  /**
   * The replica's node is draining. The task runs until it is moved, at most until the deadline.
   */
  record Draining(Instant deadline) implements TaskReplacementVerdict {}

  /** The task reached a terminal state on its own. */
  record Ended(Cause how) implements TaskReplacementVerdict {}

  /** The task must be replaced because its node is lost, drained or no longer eligible. */
  record Evicted(Cause why) implements TaskReplacementVerdict {}

  static TaskReplacementVerdict of(Snapshot snapshot, Task task, Service service, Instant now) {
    if (task.state() == TaskState.COMPLETE && task.desired() == TaskState.COMPLETE) {
      return FIT; // a completed job task
    }
    if (task.state() == TaskState.ORPHANED) {
      boolean removed = snapshot.nodes().get(task.node()) == null;
      return new Evicted(removed ? new Cause.NodeRemoved(task.node()) : end(task));
    }
    if (task.state() == TaskState.SHUTDOWN && TaskReason.of(task) == TaskReason.Plain.HANDED_OVER) {
      return new Evicted(end(task)); // handed over, so the restart policy does not apply
    }
    boolean sidecar = Sidecars.isSidecar(task);
    // A task that could not join a live owner gets the restart backoff instead.
    if (sidecar
        && task.state() == TaskState.FAILED
        && TaskReason.of(task) == TaskReason.Plain.OWNER_ENDED
        && (task.attempt().hasRun() || Sidecars.joinedTask(snapshot, task).isEmpty())) {
      return new Evicted(Cause.Plain.FOLLOWS_OWNER);
    }
    if (task.state().isTerminal()) {
      return new Ended(end(task));
    }
    if (task.node().isNone()) {
      return FIT;
    }
    Node node = snapshot.nodes().get(task.node());
    if (node == null) {
      return new Evicted(new Cause.NodeRemoved(task.node()));
    }
    if (sidecar && hasLostOwner(snapshot, task, service)) {
      return new Evicted(Cause.Plain.FOLLOWS_OWNER);
    }
    if (TaskVolumes.isRevoked(snapshot, task)) {
      return new Evicted(
          node.isDown() && !TaskVolumes.hasDrainedVolume(snapshot, task)
              ? new Cause.NodeDown(node.id(), node.status().since())
              : Cause.Plain.VOLUME_CHANGED);
    }
    if (VolumeRule.mustLeave(snapshot, task, node)) {
      return new Evicted(Cause.Plain.VOLUME_CHANGED);
    }
    // A sidecar's replica leaves a Down or drained node only when its owner does.
    boolean followsOwner = sidecar && task.occupiesNode() && task.slot() instanceof Slot.Replica;
    if (followsOwner && (node.isDown() || EngineOutage.releases(node, task))) {
      return new Held(Instant.MAX);
    }
    if (node.isDown()
        && !node.isDrainedWhileDown()
        && SoleWriters.isExclusive(snapshot, service, task)
        && down(snapshot, task, service, node, now) instanceof Held held) {
      return held; // its replacement could not start, and the node may still return
    }
    if (node.isDrained() && !DrainPolicy.exempts(service) && !followsOwner) {
      if (DrainPolicy.leavesWithVolumes(snapshot, task, node)) {
        return node.isDown() ? down(snapshot, task, service, node, now) : new Held(Instant.MAX);
      }
      TaskReplacementVerdict drained = DrainPolicy.verdict(snapshot, task, service, node, now);
      if (!node.isDown() || drained instanceof Evicted) {
        return drained;
      }
      TaskReplacementVerdict down = down(snapshot, task, service, node, now);
      Instant limit = DrainPolicy.waitsUntil(node);
      return down instanceof Held(Instant until) && until.isAfter(limit) ? new Held(limit) : down;
    }
    TaskTemplate today = service.at(task.slot()).template();
    // An update moves replicas to a new image's platform at its own pace, but not a global task.
    TaskPolicy current =
        task.slot() instanceof Slot.Replica
            ? ImagePlatforms.forTask(today.policy(), today.spec(), task.template().spec())
            : today.policy();
    if (!Filters.select(node, current) && !new VolumeRule(snapshot).awaitsMove(task, node)) {
      Optional<String> unmet = Filters.unmet(node, current);
      return new Evicted(new Cause.ConstraintUnmet(node.id(), unmet.orElse("")));
    }
    // After an application's rollback, the service's constraint is lower than its old tasks'.
    long required = ApplicationVersion.requiredBy(task.template().spec());
    if (required != ApplicationVersion.NONE
        && required > ApplicationVersion.of(node.description())) {
      return new Evicted(
          new Cause.ConstraintUnmet(node.id(), ApplicationVersion.AT_LEAST + required));
    }
    Optional<String> broken = PlacementRuleEnforcer.brokenRule(snapshot, service, task, node);
    if (broken.isPresent()) {
      return new Evicted(new Cause.ConstraintUnmet(node.id(), broken.get()));
    }
    if (EngineOutage.releases(node, task)) {
      return withoutEngine(snapshot, task, service, node, now);
    }
    return node.isDown() ? down(snapshot, task, service, node, now) : FIT;
  }

  private static boolean hasLostOwner(Snapshot snapshot, Task task, Service service) {
    if (task.occupiesNode()) {
      return !SidecarSlots.keepsOwner(snapshot, task);
    }
    return task.slot() instanceof Slot.OnNode(NodeId node)
        && !SidecarSlots.hasOwnerOn(snapshot, service, node);
  }

  /**
   * Returns when the task, and the sidecars that would leave with it, stop waiting for their node.
   */
  private static Instant endOfDelay(Snapshot snapshot, Task task, Service service, Instant since) {
    Instant until = VolumeRule.delay(snapshot, service, task).endsAt(since);
    for (Task sidecar : Sidecars.boundTo(snapshot, task)) {
      Service its = snapshot.services().get(sidecar.serviceId());
      if (its != null && Sidecars.isLive(sidecar)) {
        until =
            Collections.max(List.of(until, VolumeRule.delay(snapshot, its, sidecar).endsAt(since)));
      }
    }
    return until;
  }

  private static TaskReplacementVerdict withoutEngine(
      Snapshot snapshot, Task task, Service service, Node node, Instant now) {
    Instant since = node.status().since();
    Instant until = endOfDelay(snapshot, task, service, since);
    return until.isAfter(since) && now.isBefore(until)
        ? new Held(until)
        : new StrandedOnDownNode(new Cause.EngineDown(node.id(), since));
  }

  private static TaskReplacementVerdict down(
      Snapshot snapshot, Task task, Service service, Node node, Instant now) {
    Instant since = node.status().since();
    Instant until = MassFailure.heldUntil(snapshot, node);
    Optional<OnDisconnect> fence = ReplacementPolicy.fence(task);
    if (fence.isPresent() && task.occupiesNode()) {
      // The task may still run until then, and no replacement could start.
      until = Collections.max(List.of(until, since.plus(fence.get().stopAfter())));
    }
    // Nothing waits for a global service's task, which is never rescheduled elsewhere.
    if (task.slot() instanceof Slot.Replica || service.mode().isJob()) {
      Instant delayed = endOfDelay(snapshot, task, service, since);
      until = delayed.isAfter(until) ? delayed : until;
    }
    // Without a delay the task is due even if this manager's clock is behind its predecessor's.
    if (until.isAfter(since) && now.isBefore(until)) {
      return new Held(until);
    }
    Cause why =
        MassFailure.includes(snapshot, node)
            ? new Cause.MassFailure(node.id(), since)
            : new Cause.NodeDown(node.id(), since);
    return fence.isPresent() || !task.occupiesNode()
        ? new Evicted(why)
        : new StrandedOnDownNode(why);
  }

  static Cause end(Task task) {
    return switch (task.state()) {
      case COMPLETE -> Cause.Plain.COMPLETED;
      case FAILED -> failure(task);
      case REJECTED -> Cause.Plain.REJECTED;
      case ORPHANED, REMOVE -> Cause.Plain.ORPHANED;
      case SHUTDOWN -> Cause.Plain.STOPPED;
      case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING ->
          Cause.Plain.NONE;
    };
  }

  private static Cause failure(Task task) {
    if (TaskReason.of(task) == TaskReason.Plain.UNHEALTHY) {
      return Cause.Plain.UNHEALTHY;
    }
    int code = task.status().run().exitCode();
    return code > 0 ? new Cause.Exited(code) : Cause.Plain.REJECTED;
  }
}
