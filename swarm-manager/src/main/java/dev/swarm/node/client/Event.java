package dev.swarm.node.client;

import dev.swarm.core.PublicApi;

/**
 * A change to an object in the swarm. Events arrive in commit order, and contain no secret data or
 * private keys.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
public sealed interface Event<T> {
  /**
   * An object was created.
   *
   * @param <T> the object's protobuf message
   * @param object the new object
   */
  record Created<T>(T object) implements Event<T> {}

  /**
   * An object's spec or status changed.
   *
   * @param <T> the object's protobuf message
   * @param before the object before the change
   * @param after the object after the change
   */
  record Updated<T>(T before, T after) implements Event<T> {}

  /**
   * An object was removed.
   *
   * @param <T> the object's protobuf message
   * @param object the object's last state
   */
  record Removed<T>(T object) implements Event<T> {}

  /**
   * Signals that the event stream reconnected and may have missed events, for example because the
   * leader failed or the reader was too slow. Managers do not keep past events, so list the objects
   * again. Later changes are delivered as usual.
   *
   * @param <T> the object's protobuf message
   */
  record Gap<T>() implements Event<T> {}
}
