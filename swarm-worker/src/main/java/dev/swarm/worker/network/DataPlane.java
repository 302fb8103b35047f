package dev.swarm.worker.network;

import dev.swarm.core.network.NetworkView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What carries a node's networks to other nodes: the machine's kernel, or a simulated one. Safe for
 * use by many threads.
 */
public interface DataPlane {
  /** The view that was wanted last, also by an earlier life of this process; or an empty one. */
  NetworkView wanted();

  /**
   * Has the networks be as {@code view} says from now on. Returns at once; the stage completes, on
   * any thread, when this view or a later one is in place, however often that must be tried.
   */
  CompletionStage<Void> want(NetworkView view);

  /** Whether stock engines hear of this node's containers, should there be any on its networks. */
  default boolean tellsStock() {
    return false;
  }

  /**
   * Returns the probe for paths to other nodes; empty if this data plane carries no real packets.
   */
  default Optional<PathProbe> probe() {
    return Optional.empty();
  }

  /** Returns the IPv4 networks of this host in CIDR notation, which automatic subnets avoid. */
  default List<String> hostNetworks() {
    return List.of();
  }

  /** Why this node cannot run new overlay tasks; empty if it can. */
  default String unavailable() {
    return "";
  }

  /** Sets the listener that is called, on any thread, when {@link #unavailable} changes. */
  default void whenAvailabilityChanges(Runnable changed) {}

  /** Why this node cannot use encrypted networks; empty if it can. */
  default String encryptionUnsupported() {
    return "the node's data plane does not implement encryption";
  }

  /** What keeps it from being so, for people; empty if nothing is known to. */
  default String problem() {
    return "";
  }
}
