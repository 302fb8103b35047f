package dev.swarm.cli.sim;

import dev.swarm.core.loop.Rules;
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

/** Delegates all control loop {@link Rules} to another instance, so a subclass can override one. */
class DelegatingControlLoopRules implements Rules {
  private final Rules delegate;

  DelegatingControlLoopRules(Rules delegate) {
    this.delegate = delegate;
  }

  @Override
  public Stream<Key> all(Snapshot snapshot) {
    return delegate.all(snapshot);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
    delegate.wake(now, delta, wake);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
    return delegate.reconcile(snapshot, key, now);
  }

  @Override
  public <R> Verdict<R> decide(Decision<R> decision, Snapshot draft, Decision.Context context) {
    return delegate.decide(decision, draft, context);
  }

  @Override
  public Snapshot.Step apply(Snapshot draft, long index, Instant at, List<Change> changes) {
    return delegate.apply(draft, index, at, changes);
  }
}
