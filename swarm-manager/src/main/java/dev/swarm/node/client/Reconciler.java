package dev.swarm.node.client;

import dev.swarm.core.PublicApi;

/**
 * An application's control logic for one kind of object. It compares the present state with the
 * wanted one, and acts through a {@link SwarmClient}. It must be safe to repeat: a new leader
 * reconciles every key again, while the former leader may still finish an interrupted call. A
 * {@link FencedReconciler} can have such a call's writes rejected.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
@FunctionalInterface
public interface Reconciler<T> {
  /**
   * Runs after one or more changes of an object, and never twice at a time for one key. After an
   * exception, it runs again with a backoff of 0.1 s to 1 minute.
   *
   * @param key the object's ID, which the cache lacks after the object's removal, or a key from
   *     {@link ReconcileLoop#trigger}
   */
  Requeue reconcile(String key, ObjectCache<T> cache) throws Exception;
}
