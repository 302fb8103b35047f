package dev.swarm.core.store.plan;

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
  /**
   * Returns the class of this controller's work queue keys. No other controller may use the same
   * class.
   */
  Class<K> keys();

  /**
   * Returns a work queue key for every object that this controller manages, lazily and in a fixed
   * order. A new leader reconciles each to finish its predecessor's work.
   */
  Stream<K> all(Snapshot snapshot);

  /**
   * Passes to {@code wake} the work queue key of each object that {@code delta} may affect. An
   * extra key only costs time; a missing key leaves its object unreconciled.
   *
   * @param now the state after the change
   */
  void wake(Snapshot now, Delta delta, Consumer<? super K> wake);

  /**
   * Plans the next commands that bring the object identified by {@code key} to its desired state.
   * Several passes may be needed; an object in that state yields no commands.
   */
  Plan reconcile(Snapshot snapshot, K key, Instant now);
}
