package dev.swarm.worker.network.names;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.names.BackendNames;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.worker.network.NamespaceSockets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@link BackendNames} inside each container of the HTTPS proxy. Thread-safe. */
public final class ProxyResolvers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyResolvers.class);

  private final EventLoop loop;
  private final Executor workers;
  private final BiFunction<String, Ipv4, Optional<Path>> namespaces;
  private final Resolver resolver;

  /** By the container's network namespace. */
  private final Map<Path, DnsListener> listeners = new HashMap<>();

  private final Set<Path> warned = new HashSet<>();
  private volatile NetworkView view = NetworkView.EMPTY;
  private boolean closed;

  /**
   * Creates the resolvers.
   *
   * @param loop must use a platform thread, because it enters namespaces
   * @param workers runs each blocking task on its own virtual thread
   * @param namespaces finds a container's network namespace by its network and address
   */
  public ProxyResolvers(
      EventLoop loop,
      Executor workers,
      Resolver resolver,
      BiFunction<String, Ipv4, Optional<Path>> namespaces) {
    this.loop = loop;
    this.workers = workers;
    this.namespaces = namespaces;
    this.resolver = resolver;
  }

  /** Answers from {@code next}, even before the kernel has it, so that ended tasks leave early. */
  public void expect(NetworkView next) {
    view = next;
  }

  /** Opens and closes sockets, asynchronously, for the proxies that now run on this node. */
  public void update(NodeId self) {
    loop.execute(() -> reconcile(self));
  }

  private synchronized void reconcile(NodeId self) {
    Set<Path> wanted = new HashSet<>();
    for (NetworkState network : view.networks().values()) {
      if (closed || !network.shape().ingress()) {
        continue;
      }
      for (NetworkEndpoint proxy : BackendNames.proxies(network, self).toList()) {
        Path namespace = namespaces.apply(network.shape().id(), proxy.address()).orElse(null);
        if (namespace != null && wanted.add(namespace) && !listeners.containsKey(namespace)) {
          open(namespace, network.shape().id(), proxy.task());
        }
      }
    }
    closeAllBut(wanted);
  }

  private void open(Path namespace, String ingress, TaskId proxy) {
    DnsQueryHandler handler =
        resolver.handlerFor(
            (network, asking, question, turn) -> BackendNames.answer(view, proxy, question));
    try {
      DnsListener listener =
          NamespaceSockets.in(
              namespace, () -> DnsListener.open(ingress, BackendNames.SERVER, handler, workers));
      listeners.put(namespace, listener);
      listener.start();
    } catch (IOException e) {
      if (warned.add(namespace)) {
        LOG.warn(
            "cannot serve DNS in the proxy's task {}, so it opens a connection for each request:"
                + " {}",
            proxy,
            Reason.of(e));
      }
    }
  }

  private void closeAllBut(Set<Path> wanted) {
    listeners.forEach(
        (namespace, listener) -> {
          if (!wanted.contains(namespace)) {
            listener.close();
          }
        });
    listeners.keySet().retainAll(wanted);
    warned.retainAll(wanted);
  }

  @Override
  public synchronized void close() {
    closed = true;
    closeAllBut(Set.of());
  }
}
