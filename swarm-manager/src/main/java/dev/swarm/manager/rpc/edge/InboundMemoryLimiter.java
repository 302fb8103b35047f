package dev.swarm.manager.rpc.edge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.UserCertificate;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;

/**
 * Limits the memory that a worker's or user's partially received messages use across all its
 * connections. gRPC buffers each message until it is complete, so thousands of almost complete
 * messages could take gigabytes. Unauthenticated clients cannot send that much, and managers are
 * trusted.
 */
final class InboundMemoryLimiter extends ServerStreamTracer.Factory {
  /** Buffer limit per worker, enough for a few messages of the maximum size (4 MiB). */
  static final long WORKER_BYTES_MAX = 16 << 20;

  private static final String SESSION_BUDGET = "dev.swarm.budget";

  /** Buffered bytes by node ID. An entry lives while a TLS session references it. */
  private final Cache<String, AtomicLong> held =
      Caffeine.newBuilder().executor(Runnable::run).weakValues().build();

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new InboundMessageTracker();
  }

  /**
   * Starts counting a call's buffered bytes against its node's 16 MiB limit, if a worker made the
   * call.
   *
   * @param overdrawn ends the call when the limit is exceeded
   */
  void count(InboundMessageTracker arriving, Attributes connection, Runnable overdrawn) {
    SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session != null) {
      budgetOf(session).held().ifPresent(bytes -> arriving.count(bytes, overdrawn));
    }
  }

  /**
   * Returns the peer's memory budget, cached in the TLS session to avoid parsing the certificate
   * for each call.
   */
  private Budget budgetOf(SSLSession session) {
    if (session.getValue(SESSION_BUDGET) instanceof Budget known) {
      return known;
    }
    Budget budget =
        new Budget(
            ConnectionAdmissionHandler.peer(session)
                .filter(peer -> peer.role() != NodeRole.MANAGER)
                .map(PeerIdentity::nodeId)
                .or(() -> UserCertificate.of(session).map(ConnectionAdmissionHandler::quotaKey))
                .map(key -> held.get(key, _ -> new AtomicLong())));
    session.putValue(SESSION_BUDGET, budget);
    return budget;
  }

  /**
   * @param held the buffered bytes of the connection's node; empty unless the peer is a worker or
   *     user
   */
  private record Budget(Optional<AtomicLong> held) {}
}
