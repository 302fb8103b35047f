package dev.swarm.core.loop;

import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The pure functions with which the leader reconciles objects, decides API requests and applies
 * changes. Managers use {@link Controllers#ALL}; tests wrap it to inject faults.
 */
public interface Rules {
  /** Returns every object that a new leader must reconcile, such as services and nodes. */
  Stream<Key> all(Snapshot snapshot);

  /**
   * Passes to {@code wake} each object that must be reconciled because of a cluster state change.
   */
  void wake(Snapshot now, Delta delta, Consumer<? super Key> wake);

  Plan reconcile(Snapshot snapshot, Key key, Instant now);

  default <R> Verdict<R> decide(Decision<R> decision, Snapshot draft, Decision.Context context) {
    return decision.decide(draft, context);
  }

  /**
   * Applies changes to {@code draft}, the expected result of the uncommitted Raft entry {@code
   * index}.
   */
  default Snapshot.Step apply(Snapshot draft, long index, Instant at, List<Change> changes) {
    return draft.apply(index, at, changes);
  }
}
