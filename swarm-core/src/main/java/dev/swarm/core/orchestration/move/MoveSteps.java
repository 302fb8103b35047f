package dev.swarm.core.orchestration.move;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The steps that the leader records while it copies a move's data. A step is rejected if the move
 * has ended or another attempt has begun, or if the services have changed so that it must not go
 * on.
 */
public record MoveSteps(String id, int attempt) {
  private static final String SUPERSEDED = "the move has ended or was restarted";

  public static MoveSteps of(VolumeOperation operation) {
    return new MoveSteps(operation.id(), operation.attempt());
  }

  /** Returns the operation, unless this attempt is over. */
  public Optional<VolumeOperation> current(Snapshot snapshot) {
    return VolumeOperations.find(snapshot, id)
        .filter(one -> one.isTransferring() && one.attempt() == attempt);
  }

  /** Begins the next attempt. The tasks run again if an earlier leader had stopped them. */
  public Decision<VolumeOperation> restart() {
    return (draft, context) ->
        current(draft)
            .map(VolumeOperation::nextAttempt)
            .map(next -> Verdict.accept(List.of(VolumeOperations.put(next)), snapshot -> next))
            .orElseGet(() -> reject(SUPERSEDED));
  }

  /** Stops the volumes' tasks for the last pass. The earlier passes copy while the tasks run. */
  public Decision<Snapshot> freeze() {
    return step(
        Phase.COPYING,
        (snapshot, move) -> List.of(VolumeOperations.put(move.in(Phase.FROZEN, ""))));
  }

  /**
   * Records the destination's copies as incomplete, before the destination installs the data under
   * the volumes' names. If the move then fails, the tasks resume on the source, and no task may
   * mistake the destination's outdated data for the current copy.
   */
  public Decision<Snapshot> beginInstall() {
    return step(
        Phase.FROZEN,
        (draft, move) ->
            move.volumes().stream()
                .flatMap(name -> VolumeChanges.incomplete(draft, name, move.destination()).stream())
                .toList());
  }

  /** Makes the destination's copies the current ones, all in one Raft entry. */
  public Decision<Snapshot> commit() {
    return step(
        Phase.FROZEN,
        (draft, move) -> {
          List<Change> changes = new ArrayList<>();
          for (String name : move.volumes()) {
            changes.addAll(VolumeChanges.moved(draft, name, move.source(), move.destination()));
          }
          changes.add(VolumeOperations.put(move.in(Phase.STARTING, "")));
          return changes;
        });
  }

  /** Ends the move or export, unless this attempt is over. The source stays current. */
  public Decision<Snapshot> fail(String why) {
    String message = Refuse.precondition(why).message();
    return (draft, context) ->
        Verdict.accept(
            current(draft).map(one -> VolumeOperations.end(one, Phase.FAILED, message)).stream()
                .toList(),
            after -> after);
  }

  private Decision<Snapshot> step(
      Phase from, BiFunction<Snapshot, VolumeOperation, List<Change>> changes) {
    return (draft, context) -> {
      VolumeOperation move = current(draft).filter(one -> one.phase() == from).orElse(null);
      if (move == null) {
        return reject(SUPERSEDED);
      }
      if (from == Phase.FROZEN && !VolumeOperations.isQuiet(draft, move)) {
        return reject("a task still uses the volume");
      }
      VolumeGroup group = new VolumeGroup(draft, move.volumes(), move.source());
      if (!group.volumes().equals(move.volumes())) {
        return reject("a task began to use another local volume; repeat the move to include it");
      }
      return group
          .obstacle(move.destination())
          .map(MoveSteps::<Snapshot>reject)
          .orElseGet(() -> Verdict.accept(changes.apply(draft, move), after -> after));
    };
  }

  private static <R> Verdict<R> reject(String why) {
    return Verdict.reject(Refuse.precondition(why));
  }
}
