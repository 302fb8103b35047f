package dev.swarm.core.orchestration.move;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.volume.CopyUse;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.RejectedBackups;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles users' requests about one copy of a volume. */
public record VolumeControl(String name, NodeId node) {
  /** Limits the leader's memory and traffic for moves. */
  static final int TRANSFERS_MAX = 8;

  /**
   * Resolves a node's name or ID. A removed node is accepted if it has a recorded copy. An empty
   * reference gives {@link NodeId#NONE}.
   */
  public static NodeId resolveNode(Snapshot snapshot, String reference) throws RejectedException {
    NodeId id = new NodeId(reference);
    return id.isNone() || snapshot.volumeIndex().byNode().contains(id)
        ? id
        : NodeQueries.resolve(snapshot, reference);
  }

  /** Returns a rejection that names the operation and this copy. */
  public Rejection refusal(Snapshot snapshot, String verb, String why) {
    String what =
        "cannot %s volume %s on node %s".formatted(verb, name, NodeNames.distinct(snapshot, node));
    return Refuse.precondition(what + ": " + why);
  }

  /** Starts a move of this volume and of those that belong with it, or returns the same move. */
  public Decision<VolumeOperation> move(NodeId destination) {
    return (draft, context) -> {
      Optional<VolumeOperation> same =
          VolumeOperations.transferring(draft, name, node)
              .filter(one -> one.source().equals(node) && one.destination().equals(destination));
      if (same.isPresent()) {
        return Verdict.accept(List.of(), snapshot -> same.get());
      }
      VolumeGroup group = new VolumeGroup(draft, List.of(name), node);
      Optional<String> busy = busy(draft, group.volumes(), node, destination);
      if (busy.isPresent()) {
        return Verdict.reject(refusal(draft, "move", busy.get()));
      }
      Optional<String> obstacle = group.obstacle(destination);
      if (obstacle.isPresent()) {
        return Verdict.reject(refusal(draft, "move", obstacle.get()));
      }
      VolumeOperation move =
          VolumeOperation.of(
              context.ids().next(), group.volumes(), node, destination, Phase.COPYING);
      return Verdict.accept(
          VolumeOperations.add(draft, move),
          after -> VolumeOperations.find(after, move.id()).orElse(move));
    };
  }

  /** Returns why a transfer of the volumes has to wait for others. */
  public static Optional<String> busy(Snapshot snapshot, List<String> volumes, NodeId... nodes) {
    if (VolumeOperations.all(snapshot).filter(VolumeOperation::isTransferring).count()
        >= TRANSFERS_MAX) {
      return Optional.of(TRANSFERS_MAX + " moves or exports are running; wait for one to end");
    }
    return volumes.stream()
        .flatMap(name -> Stream.of(nodes).map(node -> new VolumeControl(name, node)))
        .flatMap(copy -> copy.inTransfer(snapshot).stream())
        .findFirst();
  }

  private Optional<String> inTransfer(Snapshot snapshot) {
    return VolumeOperations.transferring(snapshot, name, node)
        .map(one ->
            isRestore(snapshot, one)
                ? "volume %s is being restored; wait for that".formatted(name)
                : "volume %s is being %s; wait for that, or cancel it"
                    .formatted(name, one.isExport() ? "exported or backed up" : "moved"));
  }

  /**
   * Whether the operation belongs to a restore. A restore stops tasks with the same kind of
   * operation as an export, whose ID then starts with the restore's ID.
   */
  private static boolean isRestore(Snapshot snapshot, VolumeOperation operation) {
    return snapshot
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.operationId(operation.id().split("/", 2)[0]))
        .filter(
            object -> object.data().getOperation().getKind() == BackupOperation.Kind.RESTORE_VOLUME)
        .isPresent();
  }

  /**
   * Cancels a volume's move, or an export that has stopped its tasks.
   *
   * @param source {@link NodeId#NONE} if only one copy is being read
   */
  public static Decision<VolumeOperation> cancel(String name, NodeId source) {
    return (draft, context) -> {
      List<VolumeOperation> running =
          VolumeOperations.transferring(draft, name)
              .filter(one -> source.isNone() || one.source().equals(source))
              .toList();
      if (running.stream().anyMatch(one -> isRestore(draft, one))) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot cancel the restore of volume %s: its node may already be installing the backup; wait for the restore, which keeps the replaced data"
                    .formatted(name)));
      }
      if (running.size() != 1) {
        String why = running.isEmpty() ? "no data is being copied" : "specify the source node";
        return Verdict.reject(
            Refuse.precondition("cannot cancel the move of volume %s: %s".formatted(name, why)));
      }
      String why = "the move was cancelled";
      return Verdict.accept(
          List.of(VolumeOperations.end(running.getFirst(), Phase.CANCELLED, why)),
          snapshot -> running.getFirst().in(Phase.CANCELLED, why));
    };
  }

  /**
   * Handles {@code volume resolve}: makes the copy on {@code keep} the current one, and ends the
   * volume's warnings. With {@link NodeId#NONE}, it accepts the data that the tasks use now, or
   * gives up the copies on removed nodes.
   */
  public static Decision<String> resolve(String name, NodeId keep) {
    return (draft, context) -> {
      if (VolumeOperations.transferring(draft, name).findAny().isPresent()) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot resolve volume %s while it is being moved or exported".formatted(name)));
      }
      if (!keep.isNone() && !draft.nodes().contains(keep)) {
        return Verdict.reject(Refuse.notFound("node", keep.value()));
      }
      Verdict<String> verdict = VolumeChanges.resolve(draft, name, draft.nodes().find(keep));
      if (!(verdict instanceof Verdict.Accepted<String> accepted)) {
        return verdict;
      }
      List<Change> changes = new ArrayList<>(accepted.changes());
      Volumes.find(draft, name, keep)
          .flatMap(kept -> RejectedBackups.afterKeeping(draft, kept))
          .ifPresent(changes::add);
      return Verdict.accept(changes, accepted.reply());
    };
  }

  /** Stops this copy's tasks for the export {@code id}, until {@link MoveSteps#fail} ends it. */
  public Decision<VolumeOperation> freezeForExport(String id) {
    return (draft, context) -> {
      Optional<String> obstacle = obstacleToFreeze(draft, List.of(name), node);
      if (obstacle.isPresent()) {
        return Verdict.reject(refusal(draft, "export", obstacle.get()));
      }
      VolumeOperation export =
          VolumeOperation.of(id, List.of(name), node, NodeId.NONE, Phase.FROZEN);
      return Verdict.accept(List.of(VolumeOperations.put(export)), snapshot -> export);
    };
  }

  /** Returns why the tasks of a node's volumes cannot be stopped for an export or a backup. */
  public static Optional<String> obstacleToFreeze(
      Snapshot snapshot, List<String> volumes, NodeId node) {
    Optional<String> ofNode = MoveObstacles.ofNode(snapshot, node);
    return ofNode.isPresent() ? ofNode : pausedOrBusy(snapshot, volumes, node);
  }

  /** Like {@link #busy}, for a transfer that must stop the volumes' tasks. */
  public static Optional<String> pausedOrBusy(
      Snapshot snapshot, List<String> volumes, NodeId... nodes) {
    Optional<String> paused =
        OrchestrationPause.of(snapshot).map(pause -> pause.refusal("stop tasks"));
    return paused.isPresent() ? paused : busy(snapshot, volumes, nodes);
  }

  /** Returns why this copy's files may not be exported, to an archive or to another volume. */
  public Optional<Rejection> refusalOfExport(Snapshot snapshot) {
    return CopyUse.EXPORT
        .obstacle(snapshot, name, node)
        .map(why -> refusal(snapshot, "export", why));
  }

  /** Returns why no archive may be imported now. The node checks that the volume is empty. */
  public Optional<Rejection> refusalOfImport(Snapshot snapshot) {
    return inTransferOrUse(snapshot).map(why -> refusal(snapshot, "import", why));
  }

  /** Returns why a client's edits may not be written to this copy. */
  public Optional<Rejection> refusalOfSync(Snapshot snapshot) {
    Optional<String> obstacle = inTransfer(snapshot);
    if (obstacle.isEmpty()) {
      obstacle = CopyUse.EDIT.obstacle(snapshot, name, node);
    }
    return obstacle.map(why -> refusal(snapshot, "send files to", why));
  }

  /** Returns why this copy may not be removed. */
  public Optional<Rejection> refusalOfRemoval(Snapshot snapshot, boolean force) {
    Optional<String> obstacle = inTransferOrUse(snapshot);
    if (obstacle.isEmpty() && !force) {
      obstacle = lossByRemoval(snapshot);
    }
    return obstacle.map(why -> refusal(snapshot, "remove", why));
  }

  private Optional<String> inTransferOrUse(Snapshot snapshot) {
    Optional<String> transfer = inTransfer(snapshot);
    return transfer.isPresent() ? transfer : inUse(snapshot);
  }

  /** Returns why removing this copy could lose data. {@code --force} skips these checks. */
  private Optional<String> lossByRemoval(Snapshot snapshot) {
    Optional<Service> service = serviceThatNeedsCopy(snapshot);
    if (service.isPresent()) {
      return Optional.of(
          "it has the current data of service %s; use --force to delete it"
              .formatted(service.get().name()));
    }
    if (mayBeNewest(snapshot)) {
      return Optional.of(
          "it may have writes that no other copy has; choose a copy with 'swarm volume resolve --keep NODE %s', or use --force to delete it"
              .formatted(name));
    }
    if (hasUniqueWrites(snapshot)) {
      return Optional.of(
          "no other copy is known to have all its writes; to delete it anyway, run 'swarm volume rm --force --node %s %s'"
              .formatted(NodeNames.argument(snapshot, node), name));
    }
    return divergentCopy(snapshot)
        .map(other ->
            "it has the current data, and only the different copy on node %s would remain; delete that one first, or use --force to delete it"
                .formatted(NodeNames.distinct(snapshot, other.node())));
  }

  /** If this copy is a current one, returns another copy that has writes of its own. */
  private Optional<NodeVolume> divergentCopy(Snapshot snapshot) {
    if (Volumes.find(snapshot, name, node).filter(NodeVolume::isLatest).isEmpty()) {
      return Optional.empty();
    }
    return Volumes.named(snapshot, name).stream()
        .filter(other -> UniqueWrites.mayBeIn(snapshot, other))
        .findFirst();
  }

  private Optional<String> inUse(Snapshot snapshot) {
    Stream<Task> users = Volumes.tasksUsing(snapshot, name, node).stream();
    if (!snapshot.down().contains(node)) {
      return users.findFirst().map(task -> "task %s uses it".formatted(describe(task)));
    }
    // A Down node cannot report that a task has ended, so only a replica that waits for it counts.
    return users
        .filter(task -> task.isRunnable() && task.slot() instanceof Slot.Replica)
        .filter(task -> snapshot.services().contains(task.serviceId()))
        .findFirst()
        .map(task ->
            "task %s still waits for that node; to see how to release the task, run 'swarm service ps --no-trunc %s'"
                .formatted(describe(task), task.template().service().getName()));
  }

  public static String describe(Task task) {
    return task.template().service().getName() + "." + task.slot();
  }

  /** Returns a service that has written this copy's current data, or whose tasks would use it. */
  private Optional<Service> serviceThatNeedsCopy(Snapshot snapshot) {
    NodeVolume copy = Volumes.find(snapshot, name, node).orElse(null);
    if (copy != null && copy.isLatest()) {
      Optional<Service> writer = Volumes.services(snapshot, copy).stream().findFirst();
      if (writer.isPresent()) {
        return writer;
      }
    }
    return VolumeGroup.joining(snapshot, name, node).map(VolumeUsers.User::service).findFirst();
  }

  /** Whether the operator has yet to choose between this copy and another. */
  private boolean mayBeNewest(Snapshot snapshot) {
    boolean conflicts =
        Volumes.find(snapshot, name, node)
            .filter(copy -> VolumeConflict.involves(snapshot, copy))
            .isPresent();
    boolean missed =
        Volumes.named(snapshot, name).stream()
            .anyMatch(copy -> copy.dataLeftOn().equals(node) && Volumes.isMounted(snapshot, copy));
    return conflicts || missed;
  }

  private boolean hasUniqueWrites(Snapshot snapshot) {
    return Volumes.find(snapshot, name, node)
        .filter(copy -> UniqueWrites.mayBeIn(snapshot, copy))
        .isPresent();
  }

  /** Records that the node has installed an imported archive. */
  public Decision<Snapshot> imported() {
    return (draft, context) -> record(draft, VolumeChanges.imported(draft, name, node));
  }

  /** Records that the copy no longer exists. */
  public Decision<Snapshot> removed() {
    return (draft, context) -> record(draft, VolumeChanges.removed(draft, name, node));
  }

  private Verdict<Snapshot> record(Snapshot draft, List<Change> changes) {
    return Verdict.accept(
        Stream.concat(changes.stream(), UnfinishedInstalls.end(draft, name, node).stream())
            .toList(),
        after -> after);
  }
}
