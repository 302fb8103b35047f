package dev.swarm.core.loop;

import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Key;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The control loop's decision logic, as pure functions. Managers use {@link Controllers#ALL}; tests
 * wrap it to inject faults.
 */
public interface Rules {
  /** Returns all reconcile keys, for a new leader. */
  Stream<Key> all(Snapshot snapshot);

  /** Passes to {@code wake} the keys to reconcile after a change. */
  void wake(Snapshot now, Delta delta, Consumer<? super Key> wake);

  Plan reconcile(Snapshot snapshot, Key key, Instant now);

  default <R> Verdict<R> decide(Decision<R> decision, Snapshot draft, Decision.Context context) {
    return decision.decide(draft, context);
  }

  /** Applies changes to the uncommitted state of Raft entry {@code index}. */
  default Snapshot.Step apply(Snapshot draft, long index, Instant at, List<Change> changes) {
    return draft.apply(index, at, changes);
  }
}
