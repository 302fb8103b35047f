package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import java.util.List;
import java.util.Optional;

/**
 * A local copy of the selected objects of one kind, which can lag behind the swarm. Thread-safe.
 * Before the first listing has arrived, a read waits for up to the client's timeout, and then
 * throws.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
public interface ObjectCache<T> {
  /** Returns the object with this ID, unless it was removed or is no longer selected. */
  Optional<T> find(String id);

  /** Returns all selected objects, sorted by ID. */
  List<T> list();

  /**
   * Whether the copy follows {@link SwarmObjects#list}. If not, reads return the last known
   * objects. False before the first listing, after a lost connection or a close, and when the
   * leader has not confirmed the copy for 5 s, plus 2.5 s for each MB of objects. Never blocks.
   */
  default boolean isCurrent() {
    return true;
  }
}
