package dev.swarm.node.client;

import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.DeclareServiceRequest;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channel of a node that reports its application's version. It also keeps the node's
 * declarations while the swarm's feature level is too low to store them, and sends them afterwards.
 */
public final class ApplicationCopy implements Supplier<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationCopy.class);
  private static final Duration POLL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final long version;
  private final Supplier<Channel> manager;
  private final Map<String, DeclareServiceRequest> unsent = new LinkedHashMap<>();

  public ApplicationCopy(long version, Supplier<Channel> manager) {
    this.version = version;
    this.manager = manager;
  }

  @Override
  public Channel get() {
    return manager.get();
  }

  long version() {
    return version;
  }

  synchronized void sendLater(DeclareServiceRequest request) {
    if (unsent.isEmpty()) {
      NodeThreads.factory("swarm-declarations").newThread(this::sendWhenSupported).start();
    }
    unsent.put(request.getName(), request);
  }

  /** Keeps an unsent declaration from undoing a later request for the service. */
  synchronized void cancel(String service) {
    unsent.remove(service);
  }

  private void sendWhenSupported() {
    var connection = new RetryingManagerConnection(this, TIMEOUT);
    try {
      do {
        Thread.sleep(POLL);
      } while (!trySend(connection));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether no declaration remains. */
  private synchronized boolean trySend(RetryingManagerConnection connection) {
    for (DeclareServiceRequest request : List.copyOf(unsent.values())) {
      try {
        if (connection.featureLevel() < ClusterFeature.VERSIONED_DECLARATIONS.level()) {
          return false;
        }
        var _ = ServiceDeclarer.send(connection, request);
      } catch (UnavailableException e) {
        return false;
      } catch (SwarmException e) {
        LOG.warn("cannot declare service {}: {}", request.getName(), e.getMessage());
      }
      unsent.remove(request.getName());
    }
    return true;
  }
}
