package dev.swarm.worker.network;

import dev.swarm.core.network.view.NetworkView;
import dev.swarm.worker.engine.EngineException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The implementation of a node's overlay networks: the Linux kernel, or a simulation. Thread-safe.
 */
public interface DataPlane {
  /**
   * Returns the last desired network state, possibly from before a restart; empty if there is none.
   */
  NetworkView wanted();

  /**
   * Sets the desired network state without blocking. The stage completes, on any thread, when this
   * state or a later one has been applied; failures are retried until then.
   */
  CompletionStage<Void> want(NetworkView view);

  /** Whether this node can publish its endpoints to Docker Engine nodes by gossip. */
  default boolean tellsStock() {
    return false;
  }

  /**
   * Returns a probe of other nodes' reachability; empty if this data plane carries no real packets.
   */
  default Optional<PathProbe> probe() {
    return Optional.empty();
  }

  /**
   * Returns this host's IPv4 networks in CIDR notation, which managers avoid when choosing overlay
   * subnets.
   */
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
    return "this node's network implementation does not support encrypted overlay networks";
  }

  /**
   * Blocks the connections of this node's containers to other machines, until {@link
   * #allowOutbound} or until the node leaves its swarm. The stage fails if that is not possible.
   */
  default CompletionStage<Void> blockOutbound() {
    return CompletableFuture.failedFuture(
        new EngineException("this node's network implementation cannot block outbound traffic"));
  }

  /** Ends {@link #blockOutbound}, also that of an earlier run, without waiting. */
  default void allowOutbound() {}

  /** Returns why the requested overlay networks are not fully configured, or an empty string. */
  default String problem() {
    return "";
  }
}
