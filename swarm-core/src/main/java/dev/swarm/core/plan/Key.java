package dev.swarm.core.plan;

import dev.swarm.core.store.Snapshot;

/**
 * A reconcile key: a value that identifies one unit of a controller's work, such as a slot. State
 * changes queue keys, and reconciling a key twice is harmless.
 */
public interface Key {
  /** Returns a label such as {@code slot 3 of service web}. Must not fail if the object is gone. */
  String describe(Snapshot snapshot);
}
