package dev.swarm.core.loop;

import dev.swarm.core.plan.Key;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.List;

/**
 * The work queue of reconcile keys, both immediate and timed. A key whose controller throws is
 * quarantined, and all others continue. Not thread-safe.
 */
public final class KeyQueue {
  private static final int KEYS_PER_ITERATION = 20_000;

  private final Rules rules;
  private final KeyEvents events;
  private final PendingReconcileQueue pending = new PendingReconcileQueue();
  private final ReconcileTimers reconcileTimers = new ReconcileTimers();
  private final QuarantinedKeys quarantined = new QuarantinedKeys();

  public KeyQueue(Rules rules, KeyEvents events) {
    this.rules = rules;
    this.events = events;
  }

  /** Drops all keys and timers after a loss of leadership. */
  public void clear() {
    pending.clear();
    reconcileTimers.clear();
    quarantined.clear();
  }

  /** Queues the keys that a change affects. */
  public void wake(Snapshot now, Delta delta) {
    rules.wake(now, delta, pending::add);
  }

  /** Queues all reconcile keys for a full resync, without blocking other work. */
  public void wakeAll(Snapshot snapshot) {
    pending.sweep(rules.all(snapshot));
  }

  /** Whether no key is queued, not counting timers. */
  public boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns the time of the next timer, or {@link Instant#MAX}. */
  public Instant next() {
    return reconcileTimers.next();
  }

  /** Returns the keys that are quarantined because their controller throws. */
  public List<Key> failing() {
    return quarantined.keys();
  }

  /** Reconciles at least one queued key, and more until the Raft entry reaches {@code bytesMax}. */
  public void reconcile(Draft draft, int bytesMax) {
    reconcileTimers.due(draft.now()).forEach(pending::add);
    for (int looked = 0; looked < KEYS_PER_ITERATION && !pending.isEmpty(); looked++) {
      if (looked > 0 && draft.bytes() >= bytesMax) {
        return;
      }
      Key key = pending.poll();
      try {
        if (!reconcileKey(key, draft)) {
          return;
        }
      } catch (RuntimeException | Error fault) {
        events.failed(key, fault);
        reconcileTimers.set(key, quarantined.retryAt(key, draft.now()));
      }
    }
  }

  /** Reconciles one key, and returns whether its whole plan fit into the entry. */
  private boolean reconcileKey(Key key, Draft draft) {
    Snapshot before = draft.snapshot();
    Plan plan = rules.reconcile(before, key, draft.now());
    int count = draft.carryOut(plan.commands(), this::wake);
    boolean whole = count == plan.commands().size();
    if (plan.more() || !whole) {
      pending.add(key);
    }
    reconcileTimers.set(key, plan.wakeAt());
    if (quarantined.succeeded(key)) {
      events.recovered(key);
    }
    if (count > 0) {
      events.planned(key, plan, count, before);
    }
    return whole;
  }
}
