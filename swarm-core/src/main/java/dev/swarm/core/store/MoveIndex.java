package dev.swarm.core.store;

import dev.swarm.core.model.Move;
import dev.swarm.core.model.Slot;
import java.util.Optional;

/**
 * The slots of one service that have a {@link Move}. The backlog is separate because it can hold
 * every slot of a large service, and each reconcile pass needs only its next few entries.
 *
 * @param active the started moves and the queued moves of drains
 * @param backlog the other queued moves
 */
public record MoveIndex(Table<Slot, Move> active, Table<Slot, Move> backlog) {
  static final MoveIndex NONE = new MoveIndex(Table.empty(), Table.empty());

  public boolean isEmpty() {
    return active.isEmpty() && backlog.isEmpty();
  }

  MoveIndex with(Slot slot, Optional<Move> move) {
    if (move.isEmpty() && isEmpty()) {
      return this;
    }
    Table.Builder<Slot, Move> nextActive = active.edit();
    Table.Builder<Slot, Move> nextBacklog = backlog.edit();
    nextActive.remove(slot);
    nextBacklog.remove(slot);
    move.ifPresent(
        put -> (put.started() || put.isDrain() ? nextActive : nextBacklog).put(slot, put));
    return new MoveIndex(nextActive.build(), nextBacklog.build());
  }
}
