package dev.swarm.core.orchestration.move;

import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.move.VolumeMoveController.SourceKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller for the moves of volumes away from each node. It starts the moves of a drain, ends
 * moves and forgets them. The steps that depend on the data are {@link MoveSteps}.
 */
public final class VolumeMoveController implements Controller<SourceKey> {
  /** How long a move waits for its tasks to run, after the data has moved. */
  static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  /** How long an ended move is kept. A drain keeps its moves until the node is active again. */
  static final Duration RETENTION = Duration.ofHours(24);

  /** The work queue key for the moves away from one node. */
  public record SourceKey(NodeId node) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "volume moves from node " + snapshot.nodeName(node);
    }
  }

  @Override
  public Class<SourceKey> keys() {
    return SourceKey.class;
  }

  @Override
  public Stream<SourceKey> all(Snapshot snapshot) {
    Stream<NodeId> draining =
        snapshot.volumeIndex().byNode().keys().stream()
            .filter(id -> snapshot.nodes().find(id).filter(DrainPolicy::movesVolumes).isPresent());
    Stream<NodeId> requested = Volumes.askedToMove(snapshot).map(NodeVolume::node);
    return Stream.of(
            draining, requested, VolumeOperations.all(snapshot).map(VolumeOperation::source))
        .flatMap(nodes -> nodes)
        .distinct()
        .sorted()
        .map(SourceKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super SourceKey> wake) {
    if (!delta.of(StoredKinds.VOLUME_OPERATIONS).isEmpty()
        || !delta.of(StoredKinds.VOLUMES).isEmpty()
        || !delta.services().isEmpty()
        || delta.nodes().stream().anyMatch(Delta::concernsTasks)
        || delta.tasks().stream()
            .anyMatch(task ->
                task.before().filter(DrainPolicy::isRunningJob).isPresent()
                    && Storage.mountsLocal(task.latest().template().spec()))) {
      all(now).forEach(wake);
    } else if (!delta.tasks().isEmpty() && !now.table(StoredKinds.VOLUME_OPERATIONS).isEmpty()) {
      VolumeOperations.all(now)
          .filter(move -> move.phase() == Phase.STARTING)
          .forEach(move -> wake.accept(new SourceKey(move.source())));
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, SourceKey key, Instant now) {
    VolumeDrain drain = new VolumeDrain(snapshot, key.node());
    boolean draining = drain.isActive();
    Plan.Builder plan = Plan.builder();
    for (VolumeOperation move : VolumeOperations.from(snapshot, key.node()).toList()) {
      if (move.isTransferring()) {
        Stream.of(move.source(), move.destination())
            .filter(id -> !id.isNone())
            .flatMap(id -> MoveObstacles.ofRunningTransfer(snapshot, id).stream())
            .findFirst()
            .ifPresent(why -> make(VolumeOperations.end(move, Phase.FAILED, why), plan));
      } else if (move.phase() == Phase.STARTING) {
        awaitTasks(snapshot, move, now, plan);
      } else if (!draining && isDue(move, RETENTION, now, plan)) {
        make(VolumeOperations.remove(move), plan);
      }
    }
    if (draining && plan.isEmpty()) {
      Plan next = drain.plan(now);
      next.commands().forEach(plan::add);
      plan.wakeAt(next.wakeAt());
    }
    return plan.build();
  }

  private static void awaitTasks(
      Snapshot snapshot, VolumeOperation move, Instant now, Plan.Builder plan) {
    Optional<String> waiting = startingTask(snapshot, move);
    if (waiting.isEmpty() || isDue(move, START_TIMEOUT, now, plan)) {
      String note = waiting.map(task -> "the data has moved, but " + task).orElse("");
      make(VolumeOperations.end(move, Phase.DONE, note), plan);
    }
  }

  /** Describes a task of the moved volumes that does not run yet. */
  static Optional<String> startingTask(Snapshot snapshot, VolumeOperation move) {
    return new VolumeGroup(snapshot, move.volumes(), move.destination())
        .tasks()
        .filter(task -> task.state() != TaskState.RUNNING && task.state() != TaskState.COMPLETE)
        .findFirst()
        .map(VolumeMoveController::describe);
  }

  private static String describe(Task task) {
    String error = task.maskedError();
    return "task %s is not running yet%s"
        .formatted(VolumeControl.describe(task), error.isEmpty() ? "" : ": " + error);
  }

  private static boolean isDue(
      VolumeOperation move, Duration after, Instant now, Plan.Builder plan) {
    Instant due = move.meta().updatedAt().plus(after);
    if (now.isBefore(due)) {
      plan.wakeAt(due);
    }
    return !now.isBefore(due);
  }

  private static void make(Change change, Plan.Builder plan) {
    plan.add(new Command.Make(change, Cause.Plain.VOLUME_CHANGED));
  }
}
