package dev.swarm.manager.edge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.pki.PeerIdentity;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that a worker's partially received messages use across all its connections.
 * gRPC buffers each message until it is complete, so thousands of almost complete messages could
 * take gigabytes. Unauthenticated clients cannot send that much, and managers are trusted.
 */
final class InboundMemoryLimiter extends ServerStreamTracer.Factory {
  /** Buffer limit per worker, enough for a few messages of the maximum size (4 MiB). */
  static final long WORKER_BYTES_MAX = 16 << 20;

  /** Buffered bytes by node ID. An entry lives while a call references it. */
  private final Cache<String, AtomicLong> held = Caffeine.newBuilder().weakValues().build();

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new InboundMessageTracker();
  }

  /**
   * Starts counting a worker's call against its node's budget.
   *
   * @param overdrawn ends the call when the budget is exceeded
   */
  void count(InboundMessageTracker arriving, Attributes connection, Runnable overdrawn) {
    worker(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
        .ifPresent(node -> arriving.count(held.get(node, same -> new AtomicLong()), overdrawn));
  }

  private static Optional<String> worker(@Nullable SSLSession session) {
    return Optional.ofNullable(session)
        .flatMap(ConnectionAdmissionHandler::peer)
        .filter(peer -> peer.role() != NodeRole.MANAGER)
        .map(PeerIdentity::nodeId);
  }
}
