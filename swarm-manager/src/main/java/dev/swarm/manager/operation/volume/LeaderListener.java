package dev.swarm.manager.operation.volume;

import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;

/**
 * A listener that works only while its manager leads. After each change of leadership, it receives
 * the full state through {@link #restored}.
 */
abstract class LeaderListener implements CommitListener {
  final Requests state;
  private volatile boolean leads;

  LeaderListener(Requests state) {
    this.state = state;
  }

  @Override
  public final void leading(boolean begins) {
    leads = begins;
    restored(state.snapshot());
  }

  final boolean leads() {
    return leads;
  }
}
