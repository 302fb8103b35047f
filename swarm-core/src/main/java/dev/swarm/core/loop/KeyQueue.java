package dev.swarm.core.loop;

import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The leader's work queue of objects to reconcile now or at a set time, each identified by a {@link
 * Key}. An object whose controller throws is retried with backoff while the others continue. Not
 * thread-safe.
 */
public final class KeyQueue {
  private static final int KEYS_PER_ITERATION = 20_000;

  private final Rules rules;
  private final KeyEvents events;
  private final PendingReconcileQueue pending = new PendingReconcileQueue();
  private final ReconcileTimers reconcileTimers = new ReconcileTimers();
  private final FailedReconcileTracker quarantined = new FailedReconcileTracker();

  /** The objects whose timer is for more than a refresh of messages. */
  private final Set<Key> withDeadline = new LinkedHashSet<>();

  public KeyQueue(Rules rules, KeyEvents events) {
    this.rules = rules;
    this.events = events;
  }

  /** Drops all queued work and timers after a loss of leadership. */
  public void clear() {
    pending.clear();
    reconcileTimers.clear();
    withDeadline.clear();
    quarantined.clear();
  }

  /** Queues the objects that must be reconciled because of a cluster state change. */
  public void wake(Snapshot now, Delta delta) {
    rules.wake(now, delta, pending::add);
  }

  /**
   * Queues every object for reconciliation. Changed objects alternate with this backlog instead of
   * waiting behind it.
   */
  public void wakeAll(Snapshot snapshot) {
    pending.sweep(rules.all(snapshot));
  }

  /** Whether no object is queued for immediate reconciliation. */
  public boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns when the next timed reconciliation is due, or {@link Instant#MAX} if there is none. */
  public Instant next() {
    return reconcileTimers.next();
  }

  /** Returns the objects whose controller threw at their last reconciliation. */
  public List<Key> failing() {
    return quarantined.keys();
  }

  /** Returns the remaining work. The queue must have seen every change up to {@code snapshot}. */
  public Backlog backlog(Snapshot snapshot) {
    if (pending.isSweeping()) {
      return Backlog.unknown(snapshot);
    }
    Set<Key> keys = new LinkedHashSet<>(pending.woken());
    keys.addAll(withDeadline);
    keys.addAll(quarantined.keys());
    return new Backlog(snapshot, Optional.of(List.copyOf(keys)));
  }

  /**
   * Reconciles queued objects and adds their changes to the next Raft entry, until it reaches
   * {@code bytesMax}. Handles at least one if any is queued, and at most 20,000.
   */
  public void reconcile(Draft draft, int bytesMax) {
    reconcileTimers.due(draft.now()).forEach(pending::add);
    for (int checked = 0; checked < KEYS_PER_ITERATION && !pending.isEmpty(); checked++) {
      if (draft.raisesLevel() || (checked > 0 && draft.bytes() >= bytesMax)) {
        return;
      }
      Key key = pending.poll();
      try {
        if (!reconcileKey(key, draft)) {
          return;
        }
      } catch (RuntimeException | Error failure) {
        events.failed(key, failure);
        reconcileTimers.set(key, quarantined.retryAt(key, draft.now()));
      }
    }
  }

  /** Reconciles one object, and returns whether all its changes fit into the Raft entry. */
  private boolean reconcileKey(Key key, Draft draft) {
    Snapshot before = draft.snapshot();
    Plan plan = rules.reconcile(before, key, draft.now());
    int count = draft.carryOut(plan.commands(), this::wake);
    boolean whole = count == plan.commands().size();
    if (plan.more() || !whole) {
      pending.add(key);
    }
    reconcileTimers.set(key, plan.wakeAt());
    if (plan.deadline().equals(Instant.MAX)) {
      withDeadline.remove(key);
    } else {
      withDeadline.add(key);
    }
    if (quarantined.succeeded(key)) {
      events.recovered(key);
    }
    if (count > 0) {
      events.planned(key, plan, count, before);
    }
    return whole;
  }
}
