package dev.swarm.node.client;

import dev.swarm.core.PublicApi;

/**
 * A {@link Reconciler} that writes to another system, such as a database. A leader can be paused
 * during a call, so that system must reject a token below the highest one that it has seen.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
@FunctionalInterface
public interface FencedReconciler<T> {
  /**
   * Like {@link Reconciler#reconcile}.
   *
   * @param fencingToken equal for all calls until the next election, and above the tokens of all
   *     earlier leaders and of the tasks that those leaders created
   */
  Requeue reconcile(String key, ObjectCache<T> cache, long fencingToken) throws Exception;
}
