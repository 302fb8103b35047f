package dev.swarm.core.plan;

import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A Kubernetes-style controller for one kind of object. It maps state changes to work queue keys,
 * and plans the commands that reconcile each key. Implementations are stateless and deterministic,
 * and are registered in {@code loop.Controllers}.
 *
 * @param <K> the key type
 */
public interface Controller<K extends Key> {
  /** Returns the key type, which no other controller may use. */
  Class<K> keys();

  /**
   * Returns all keys lazily, in a fixed order. A new leader reconciles each of them to finish its
   * predecessor's work.
   */
  Stream<K> all(Snapshot snapshot);

  /**
   * Reports the keys to reconcile after a change. Extra keys cost time; missing keys lose work.
   *
   * @param now the state after the change
   */
  void wake(Snapshot now, Delta delta, Consumer<? super K> wake);

  /** Plans the commands for one key. Reconciling the resulting state again yields no commands. */
  Plan reconcile(Snapshot snapshot, K key, Instant now);
}
