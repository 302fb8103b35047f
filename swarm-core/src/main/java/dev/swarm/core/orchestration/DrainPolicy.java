package dev.swarm.core.orchestration;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Move;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when each task leaves a drained node. Running jobs finish and replicas that can move go
 * first, then replicas that fit on no other node, then global tasks, because each group may depend
 * on the later ones.
 */
public final class DrainPolicy {
  private DrainPolicy() {}

  /** Whether the service's tasks keep running on drained nodes. */
  public static boolean exempts(Service service) {
    return service.isSystem();
  }

  /** Returns the node's current drain; empty if it is not drained, or not gracefully. */
  public static Optional<Drain> of(Node node) {
    return node.isDrained() ? node.drain() : Optional.empty();
  }

  static Optional<Drain> of(Snapshot snapshot, NodeId node) {
    return snapshot.nodes().find(node).flatMap(DrainPolicy::of);
  }

  /** Whether the node's current drain moves volumes. */
  public static boolean movesVolumes(Node node) {
    return of(node).filter(Drain::moveVolumes).isPresent();
  }

  /** Whether the task is a job's and has started, so that stopping it would lose its work. */
  public static boolean isRunningJob(Task task) {
    return task.template().jobIteration().isPresent()
        && task.isRunnable()
        && (task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING);
  }

  /** Whether the change ended a job's task that a drain may have waited for. */
  public static boolean endsAwaitedJob(Snapshot now, Changed<Task> changed) {
    return changed.before().filter(DrainPolicy::isRunningJob).isPresent()
        && changed.after().filter(DrainPolicy::isRunningJob).isEmpty()
        && of(now, changed.latest().node()).isPresent();
  }

  /**
   * Whether the drain leaves the task to the move of its volumes, or of a task that it must run
   * with.
   */
  static boolean leavesWithVolumes(Snapshot snapshot, Task task, Node node) {
    if (!movesVolumes(node) || !(task.slot() instanceof Slot.Replica)) {
      return false;
    }
    VolumeRule rule = new VolumeRule(snapshot);
    return rule.awaitsMove(task, node)
        || sidecarData(snapshot, task, node).anyMatch(home -> rule.drainMoves(node, home.volume()))
        || (task.state() == TaskState.RUNNING
            && Neighbors.targets(snapshot, task.serviceId())
                .flatMap(target -> rule.homes(target).stream())
                .flatMap(List::stream)
                .anyMatch(
                    home -> home.node().equals(node.id()) && rule.drainMoves(node, home.volume())));
  }

  /** Returns the data that the task's sidecars have on the node's own disk. */
  private static Stream<VolumeRule.Home> sidecarData(Snapshot snapshot, Task task, Node node) {
    VolumeRule rule = new VolumeRule(snapshot);
    return snapshot.services().find(task.serviceId()).stream()
        .flatMap(owner -> Sidecars.allBeside(snapshot, owner, task.slot()).stream())
        .flatMap(sidecar -> rule.homes(sidecar.service(), sidecar.slot()).stream())
        .filter(home -> home.node().equals(node.id()));
  }

  /** Decides whether a live task on a drained node must stop now. */
  static TaskReplacementVerdict verdict(
      Snapshot snapshot, Task task, Service service, Node node, Instant now) {

    Optional<Drain> unpaced = node.drain().filter(found -> !found.paced() && !node.isDown());
    if (unpaced.isPresent() && staysWithData(snapshot, task, node)) {
      return task.state() == TaskState.RUNNING
              && !unpaced.get().isOverdue(now)
              && othersStillMove(snapshot, node)
          ? new TaskReplacementVerdict.Held(unpaced.get().deadline())
          : new TaskReplacementVerdict.Evicted(new Cause.Drained(node.id()));
    }
    Optional<Drain> drain =
        node.drain().filter(found -> mayWait(snapshot, task, service, node, found));
    if (drain.isEmpty() || (node.isDown() && !now.isBefore(waitsUntil(node)))) {
      return new TaskReplacementVerdict.Evicted(new Cause.Drained(node.id()));
    }

    if (drain.get().isOverdue(now)) {
      return new TaskReplacementVerdict.Evicted(new Cause.DrainDeadline(node.id()));
    }
    return task.slot() instanceof Slot.Replica && !service.mode().isJob()
        ? new TaskReplacementVerdict.Draining(drain.get().deadline())
        : new TaskReplacementVerdict.Held(drain.get().deadline());
  }

  /** Whether the replica's data cannot leave the node, so that its next task will wait. */
  private static boolean staysWithData(Snapshot snapshot, Task task, Node node) {
    Service service = snapshot.services().get(task.serviceId());
    if (service == null
        || !snapshot.has(ClusterFeature.DATA_SAFETY)
        || !(task.slot() instanceof Slot.Replica)
        || leavesWithVolumes(snapshot, task, node)) {
      return false;
    }
    return hasDataOn(snapshot, task, service, node)
        || Sidecars.boundTo(snapshot, task).stream()
            .anyMatch(sidecar ->
                snapshot
                    .services()
                    .find(sidecar.serviceId())
                    .filter(its -> hasDataOn(snapshot, sidecar, its, node))
                    .isPresent());
  }

  private static boolean hasDataOn(Snapshot snapshot, Task task, Service service, Node node) {
    if (task.template().spec().getContainer().getMountsCount() == 0) {
      return false;
    }
    VolumeRule rule = new VolumeRule(snapshot);
    return new HostPathRule(snapshot, service).limits().home().isPresent()
        || rule.homes(task).stream()
            .anyMatch(home -> home.node().equals(node.id()) && !rule.isShared(home));
  }

  /** The replicas that can leave may need the others until they have stopped. */
  private static boolean othersStillMove(Snapshot snapshot, Node node) {
    return snapshot
        .tasksOnInOrder(node.id())
        .filter(task -> task.occupiesNode() && task.slot() instanceof Slot.Replica)
        .filter(task ->
            snapshot.services().find(task.serviceId()).filter(DrainPolicy::exempts).isEmpty())
        .filter(task -> !Sidecars.isSidecar(task))
        .anyMatch(task -> !staysWithData(snapshot, task, node));
  }

  /** Returns the nodes on which the change may have ended the last task that others waited for. */
  static Stream<NodeId> nodesWithFewerTasks(Snapshot now, Delta delta) {
    return delta.tasks().stream()
        .filter(Delta::leftItsNode)
        .map(changed -> changed.latest().node())
        .distinct()
        .filter(node -> of(now, node).filter(drain -> !drain.paced()).isPresent());
  }

  /**
   * Returns when a drain stops waiting for its Down node. Draining a node that is already Down is a
   * request not to wait.
   */
  static Instant waitsUntil(Node down) {
    Instant since = down.status().since();
    return of(down)
        .filter(drain -> drain.startedAt().isBefore(since))
        .map(drain ->
            Collections.min(List.of(drain.deadline(), since.plus(RescheduleDelay.BRIEF_OUTAGE))))
        .orElse(Instant.MIN);
  }

  private static boolean mayWait(
      Snapshot snapshot, Task task, Service service, Node node, Drain drain) {
    if (service.mode().isJob()) {
      return drain.paced() && isRunningJob(task);
    }
    if (task.state() != TaskState.RUNNING) {
      return false;
    }
    if (task.slot() instanceof Slot.OnNode) {
      // An update cannot place a new task here, so the old one must not keep the update waiting.
      return drain.paced()
          && TaskMoves.isOnlyRunnable(snapshot, task)
          && runsReplicasOrJobs(snapshot, node.id());
    }
    return drain.paced()
        || ReplacementPolicy.startsFirst(snapshot, service, task.slot(), TaskMover.policy(service))
        || TaskMoves.moveOf(snapshot, task).filter(Move::isDrain).isPresent();
  }

  private static boolean runsReplicasOrJobs(Snapshot snapshot, NodeId node) {
    return snapshot.tasksOn(node).load().perService().keys().stream()
        .filter(service -> !service.isNone())
        .anyMatch(id ->
            !snapshot.globals().contains(id)
                || snapshot
                    .services()
                    .find(id)
                    .map(Service::mode)
                    .filter(ServiceMode::isJob)
                    .isPresent());
  }

  /** Whether the change ended the last task that a node's global tasks waited for. */
  static boolean releasesGlobalTasks(Snapshot now, Changed<Task> changed) {
    Task task = changed.latest();
    boolean stillCounts =
        changed.after().isPresent() && task.isRunnable() && !task.state().isTerminal();
    return !stillCounts
        && changed.before().filter(Task::isRunnable).isPresent()
        && of(now, task.node()).filter(Drain::paced).isPresent()
        && !runsReplicasOrJobs(now, task.node());
  }

  /**
   * Whether the drain has done all that it can without stopping a task that fits on no other node:
   * each remaining replica is such a task, or is queued behind one.
   */
  static boolean onlyUnplaceableLeft(Snapshot snapshot, NodeId node) {
    Set<ServiceId> blocked = new HashSet<>();
    Set<ServiceId> queued = new HashSet<>();
    for (Task task : snapshot.tasksOnInOrder(node).toList()) {
      if (Sidecars.isSidecar(task)) {
        continue; // it leaves with its owner
      }
      if (isRunningJob(task)) {
        return false;
      }
      Optional<MovingSlot> moving =
          MovingSlot.of(snapshot, task).filter(slot -> slot.move().isDrain());
      if (moving.isEmpty() || !moving.get().move().started()) {
        if (task.isRunnable() && task.occupiesNode() && task.slot() instanceof Slot.Replica) {
          queued.add(task.serviceId());
        }
      } else if (moving.get().isUnplaceable()) {
        blocked.add(task.serviceId());
      } else if (!moving.get().replacementRuns()) {
        return false;
      }
    }
    return blocked.containsAll(queued);
  }

  /** Returns the services for which a task's change can change {@link #onlyUnplaceableLeft}. */
  static Stream<ServiceId> servicesWaitingFor(Snapshot now, Changed<Task> changed) {
    Task task = changed.latest();
    Optional<NodeId> drained =
        endsAwaitedJob(now, changed)
            ? Optional.of(task.node())
            : now.slot(task.serviceId(), task.slot()).move().map(Move::from);
    return drained.stream()
        .filter(node -> of(now, node).filter(Drain::stopUnplaceable).isPresent())
        .flatMap(node -> now.tasksOn(node).load().perService().keys().stream().sorted());
  }
}
