package dev.swarm.core.store.plan;

import dev.swarm.core.store.Snapshot;

/**
 * A work queue key that identifies one object for a controller to reconcile, such as a service.
 * Reconciling a key twice is harmless.
 */
public interface Key {
  /** Returns a label such as {@code slot 3 of service web}. Must not fail if the object is gone. */
  String describe(Snapshot snapshot);
}
