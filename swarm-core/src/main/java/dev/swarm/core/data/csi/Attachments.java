package dev.swarm.core.data.csi;

import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskReason.Plain;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import dev.swarm.v1.ClusterVolumeState.Attachment.Phase;
import dev.swarm.v1.ClusterVolumeState.Use;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the next state of one cluster volume: the nodes that it is attached to, and the tasks that
 * may start. A <em>holder</em> is a granted use whose task may still run, and a <em>waiter</em> is
 * a use whose task should start. See {@code docs/design/cluster-volumes.md} for the invariants.
 */
final class Attachments {
  private final Snapshot state;
  private final ClusterVolume volume;
  private final Instant now;
  private final Plan.Builder plan = Plan.builder();
  private final List<Use.Builder> uses = new ArrayList<>();
  private final Map<String, Attachment.Builder> attachments = new LinkedHashMap<>();

  private Attachments(Snapshot state, ClusterVolume volume, Instant now) {
    this.state = state;
    this.volume = volume;
    this.now = now;
    volume.state().getUsesList().forEach(use -> uses.add(use.toBuilder()));
    volume
        .state()
        .getAttachmentsList()
        .forEach(attachment -> attachments.put(attachment.getNodeId(), attachment.toBuilder()));
  }

  static Plan reconcile(Snapshot state, ClusterVolume volume, Instant now) {
    return new Attachments(state, volume, now).reconcile();
  }

  private Plan reconcile() {
    if (volume.state().getPendingDelete() && volume.state().getRefused()) {
      return plan.add(new Command.Make(ClusterVolumes.remove(volume), Cause.Plain.VOLUME_CHANGED))
          .build();
    }
    if (volume.state().getRestored() && volume.state().hasInfo()) {
      return plan.add(
              new Command.Make(
                  RestoredAttachments.correct(state, volume), Cause.Plain.VOLUME_CHANGED))
          .build();
    }
    uses.stream().filter(use -> use.getGranted() && !mayStillRun(use)).forEach(this::end);
    uses.removeIf(use -> !use.getGranted() && !isNeeded(use));
    if (volume.spec().getAvailability() == VolumeAvailability.DRAIN) {
      uses.forEach(use -> use.setRevoked(true));
    }
    if (volume.isSingleNode()) {
      waiters().forEach(this::uniteOnOneNode);
    }
    attachments.values().removeIf(this::isGone);
    attachments.values().forEach(this::leaveIfDue);
    waiters().forEach(this::attachAndGrant);
    waiters().forEach(use -> use.setWaiting(whyWaiting(use)));

    ClusterVolumeState.Builder next = volume.state().toBuilder().clearUses().clearAttachments();
    uses.forEach(next::addUses);
    attachments.values().forEach(next::addAttachments);
    if (!next.build().equals(volume.state())) {
      plan.add(new Command.Make(ClusterVolumes.put(next), Cause.Plain.VOLUME_CHANGED));
    }
    return plan.build();
  }

  /**
   * Whether the use's task may still run. If the managers have removed or orphaned the task while
   * its node is lost or the volume is leaving that node, it counts as running until the node has
   * released the volume or is detached.
   */
  private boolean mayStillRun(Use.Builder use) {
    if (ClusterVolumes.liveTask(state, use).isPresent()) {
      return true;
    }
    Attachment.Builder attachment = attachments.get(use.getNodeId());
    return attachment != null
        && !attachment.getDetached()
        && !attachment.getReleased()
        && task(use).filter(task -> task.state() != TaskState.ORPHANED).isEmpty()
        && (ClusterVolumes.isLost(state, use.getNodeId())
            || attachment.getPhase() == Phase.LEAVING);
  }

  private boolean isAttached(String node) {
    Attachment.Builder attachment = attachments.get(node);
    return attachment != null && !attachment.getDetached();
  }

  /**
   * Ends a grant. If the task's mount has failed, the disk may have been detached outside the
   * swarm, so the attach is repeated. If no other task on the node holds the volume, the node first
   * releases its mount, which may be stale too.
   */
  private void end(Use.Builder use) {
    use.setGranted(false);
    Attachment.Builder attachment = attachments.get(use.getNodeId());
    if (attachment != null
        && attachment.getPhase() == Phase.ATTACHED
        && task(use).filter(task -> TaskReason.of(task) == Plain.MOUNT_FAILED).isPresent()) {
      attachment.setPhase(holdersOn(use.getNodeId()).isEmpty() ? Phase.LEAVING : Phase.ATTACHING);
    }
  }

  /**
   * Whether a use without a grant must stay recorded. The use of an ended task stays until the
   * scheduler has placed its replacement, so that the volume is not detached in between.
   */
  private boolean isNeeded(Use.Builder use) {
    Optional<Task> live = ClusterVolumes.liveTask(state, use);
    if (live.isPresent()) {
      return live.get().isRunnable();
    }
    return task(use).stream()
        .flatMap(ended -> state.tasksIn(ended.serviceId(), ended.slot()).stream())
        .filter(next -> next.isRunnable() && !next.isDispatched() && next.status().err().isEmpty())
        .flatMap(next -> ClusterVolumes.candidates(state, next))
        .anyMatch(volume::equals);
  }

  private Optional<Task> task(Use.Builder use) {
    return state.tasks().find(new TaskId(use.getTaskId()));
  }

  private List<Use.Builder> waiters() {
    return uses.stream()
        .filter(use -> !use.getGranted() && !ClusterVolumes.isLost(state, use.getNodeId()))
        .filter(use -> ClusterVolumes.wantedTask(state, use).isPresent())
        .toList();
  }

  private Stream<Use.Builder> holders() {
    return uses.stream()
        .filter(Use.Builder::getGranted)
        .filter(
            use -> !ClusterVolumes.isLost(state, use.getNodeId()) || isAttached(use.getNodeId()));
  }

  private List<Use.Builder> holdersOn(String node) {
    return holders().filter(use -> use.getNodeId().equals(node)).toList();
  }

  private boolean conflict(Use.Builder first, Use.Builder second) {
    return !first.getTaskId().equals(second.getTaskId())
        && (volume.excludes(first.getWrites(), second.getWrites())
            || (volume.isSingleNode() && !first.getNodeId().equals(second.getNodeId())));
  }

  /**
   * Brings the tasks of a single-node volume together, if the waiter is on another node than a
   * holder. If the holder's node is being drained, the holder stops and follows the waiter.
   * Otherwise, for example after that node has returned, the waiter stops and goes back.
   */
  private void uniteOnOneNode(Use.Builder waiter) {
    Task waiting = task(waiter).orElseThrow();
    for (Use.Builder holder : holders().toList()) {
      Task other = ClusterVolumes.wantedTask(state, holder).orElse(null);
      if (other == null
          || other.node().equals(waiting.node())
          || ClusterVolumes.isSameReplica(other, waiting)
          || ClusterVolumes.isLost(state, holder.getNodeId())) {
        continue;
      }
      if (!ClusterVolumes.isBeingDrained(state, other)) {
        waiter.setRevoked(true);
      } else if (!waiting.isHeld()) {
        holder.setRevoked(true);
      }
    }
  }

  private boolean isGone(Attachment.Builder attachment) {
    return attachment.getDetached()
        && (attachment.getReleased()
            || !state.nodes().contains(new NodeId(attachment.getNodeId())));
  }

  private void leaveIfDue(Attachment.Builder attachment) {
    String id = attachment.getNodeId();
    Node node = state.nodes().get(new NodeId(id));
    if (attachment.getDetached()) {
      return;
    }
    if (node == null) {
      force(attachment);
    } else if (!node.isDown()) {
      if (isIdle(id)) {
        leave(attachment);
      }
    } else if (isInTheWay(id)) {
      Instant due = new LostNodeWait(state, volume, node).endsAt(holdersOn(id));
      if (due.isAfter(now)) {
        plan.wakeAt(due);
      } else {
        force(attachment);
      }
    }
  }

  private boolean isIdle(String node) {
    List<Use.Builder> own = uses.stream().filter(use -> use.getNodeId().equals(node)).toList();
    return own.stream().allMatch(use -> ClusterVolumes.liveTask(state, use).isEmpty())
        && (own.isEmpty() || isInTheWay(node));
  }

  private boolean isInTheWay(String node) {
    List<Use.Builder> holders = holdersOn(node);
    return volume.state().getPendingDelete()
        || waiters().stream()
            .filter(waiter -> !waiter.getNodeId().equals(node))
            .anyMatch(waiter ->
                mustLeaveFirst(node, waiter.getNodeId())
                    || holders.stream().anyMatch(holder -> conflict(holder, waiter)));
  }

  private static void leave(Attachment.Builder attachment) {
    if (attachment.getPhase() != Phase.LEAVING) {
      attachment.setPhase(Phase.LEAVING).clearError();
    }
  }

  private void force(Attachment.Builder attachment) {
    leave(attachment);
    if (!attachment.getForced()) {
      attachment.setForced(true).clearError();
    }
    uses.stream()
        .filter(use -> use.getNodeId().equals(attachment.getNodeId()))
        .forEach(use -> use.setRevoked(true));
  }

  private void attachAndGrant(Use.Builder waiter) {
    String node = waiter.getNodeId();
    Attachment.Builder attachment = attachments.get(node);
    if (attachment == null) {
      if (otherAttachment(node).isEmpty()) {
        driver(node).ifPresent(info -> attachments.put(node, attachTo(node, info)));
      }
    } else if (attachment.getPhase() == Phase.ATTACHED && blocker(waiter).isEmpty()) {
      waiter.setGranted(true).clearWaiting();
    } else if (!task(waiter).orElseThrow().state().isBefore(TaskState.STARTING)
        && attachment.getPhase() == Phase.LEAVING) {
      waiter.setRevoked(true); // the managers forgot its grant, and it would block the release
    }
  }

  private static Attachment.Builder attachTo(String node, NodeCSIInfo driver) {
    return Attachment.newBuilder().setNodeId(node).setDriverNodeId(driver.getNodeId());
  }

  private Optional<NodeCSIInfo> driver(String node) {
    return state
        .nodes()
        .find(new NodeId(node))
        .flatMap(found -> ClusterVolumes.driverOn(found, volume.spec()));
  }

  /**
   * Whether the volume must be detached from one node before it is attached to the next. Besides a
   * single-node volume, that applies if the driver has one ID for both nodes, as after a machine
   * has joined again.
   */
  private boolean mustLeaveFirst(String attached, String next) {
    Attachment.Builder attachment = attachments.get(attached);
    return volume.isSingleNode()
        || (attachment != null
            && driver(next)
                .filter(info -> info.getNodeId().equals(attachment.getDriverNodeId()))
                .isPresent());
  }

  /** Returns another node that the volume must leave first. */
  private Optional<String> otherAttachment(String node) {
    return attachments.keySet().stream()
        .filter(other -> !other.equals(node) && isAttached(other) && mustLeaveFirst(other, node))
        .findFirst();
  }

  private Optional<Use.Builder> blocker(Use.Builder waiter) {
    return holders().filter(holder -> conflict(holder, waiter)).findFirst();
  }

  private String whyWaiting(Use.Builder waiter) {
    String own = waiter.getNodeId();
    Optional<String> other =
        blocker(waiter).map(Use.Builder::getNodeId).or(() -> otherAttachment(own));
    Attachment.Builder pending = attachments.get(other.orElse(own));
    if (pending != null && !pending.getError().isEmpty()) {
      return TaskPhrase.DRIVER_ERROR.text(volume.name(), pending.getError());
    }
    String why =
        other
            .map(this::whyNotFree)
            .orElse(
                pending == null
                    ? "waits for plugin " + volume.spec().getDriver().getName()
                    : "is being attached");
    return TaskPhrase.CLUSTER_VOLUME.text(volume.name() + " " + why);
  }

  private String whyNotFree(String id) {
    Node node = state.nodes().get(new NodeId(id));
    boolean isSuspected =
        holdersOn(id).stream()
            .anyMatch(use -> use.getTaskId().equals(RestoredAttachments.UNKNOWN_TASK));
    String where =
        (isSuspected ? "may have moved since the backup, to node " : "is still on node ")
            + state.nodeName(new NodeId(id));
    if (node == null || !node.isDown()) {
      return where;
    }
    return new LostNodeWait(state, volume, node).needsOperator(holdersOn(id))
        ? where
            + ", which is down and may still write to it"
            + ": "
            + VolumeRemedy.confirmOff(state, node)
        : where + ", which is down";
  }
}
