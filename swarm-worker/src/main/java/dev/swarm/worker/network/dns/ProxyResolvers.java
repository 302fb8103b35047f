package dev.swarm.worker.network.dns;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.dns.BackendNames;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.api.ProxyRequests;
import dev.swarm.worker.network.NamespaceSockets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link BackendNames} inside each container of the HTTPS proxy, and receives the reports of
 * its requests. Not thread-safe.
 */
final class ProxyResolvers {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyResolvers.class);

  private record Proxy(TaskId task, String ingress, Ipv4 address) {}

  private final DnsQueryHandler handler;
  private final Executor workers;
  private final BiFunction<String, Ipv4, Optional<Path>> namespaces;

  /** By the container's network namespace, which a restart replaces. */
  private final Map<Path, DnsListener> listeners = new HashMap<>();

  private final Map<Path, ProxyRequestSocket> reports = new HashMap<>();
  private final Set<Path> warned = new HashSet<>();
  private final List<Proxy> proxies = new ArrayList<>();
  private final NewTasks newTasks = new NewTasks(new SystemClock());
  private volatile NetworkView view = NetworkView.EMPTY;
  private volatile ProxyRequests requests = ProxyRequests.UNWATCHED;

  /** {@code namespaces} finds a container's network namespace by its network and address. */
  ProxyResolvers(
      DnsQueryHandler handler,
      Executor workers,
      BiFunction<String, Ipv4, Optional<Path>> namespaces) {
    this.handler = handler;
    this.workers = workers;
    this.namespaces = namespaces;
  }

  /** Answers from {@code latest} from now on. */
  void follow(NetworkView latest) {
    if (!proxies.isEmpty()) {
      newTasks.update(view, latest);
    }
    view = latest;
  }

  void reportTo(ProxyRequests listener) {
    requests = listener;
  }

  /** Notes which proxies run on this node. */
  void find(NetworkView applied, NodeId self) {
    proxies.clear();
    for (NetworkState network : applied.networks().values()) {
      if (network.shape().ingress()) {
        BackendNames.proxies(network, self)
            .map(endpoint -> new Proxy(endpoint.task(), network.shape().id(), endpoint.address()))
            .forEach(proxies::add);
      }
    }
  }

  boolean hasAny() {
    return !proxies.isEmpty();
  }

  /** Opens and closes sockets. Must run on a platform thread, because it enters namespaces. */
  void reconcile() {
    Map<Path, Proxy> wanted = new HashMap<>();
    for (Proxy proxy : proxies) {
      namespaces.apply(proxy.ingress(), proxy.address()).ifPresent(path -> wanted.put(path, proxy));
    }
    closeAllBut(wanted.keySet());
    for (Path namespace : wanted.keySet()) {
      if (!reports.containsKey(namespace)) {
        receiveReports(namespace);
      }
    }
    wanted.keySet().removeAll(listeners.keySet());
    wanted.forEach(this::open);
  }

  private void open(Path namespace, Proxy proxy) {
    DnsQueryHandler own =
        handler.with((network, asking, question, turn) ->
            BackendNames.answer(view, proxy.task(), question, turn, newTasks::contains));
    try {
      DnsListener listener =
          NamespaceSockets.in(
              namespace,
              () -> DnsListener.open(proxy.ingress(), BackendNames.SERVER, own, workers));
      listeners.put(namespace, listener);
      listener.start();
    } catch (IOException e) {
      if (warned.add(namespace)) {
        LOG.warn(
            "cannot serve DNS in the proxy's task {}, so it opens a connection for each request:"
                + " {}",
            proxy.task(),
            Reason.of(e));
      }
    }
  }

  /** Also without a listener, because Caddy prints the reports that it cannot send. */
  private void receiveReports(Path namespace) {
    try {
      ProxyRequestSocket socket = NamespaceSockets.in(namespace, ProxyRequestSocket::open);
      reports.put(namespace, socket);
      workers.execute(() -> socket.receive(requests));
    } catch (IOException e) {
      LOG.debug("cannot count the requests of the proxy in {}: {}", namespace, Reason.of(e));
    }
  }

  private void closeAllBut(Set<Path> wanted) {
    reports.forEach((namespace, socket) -> {
      if (!wanted.contains(namespace)) {
        socket.close();
      }
    });
    reports.keySet().retainAll(wanted);
    listeners.forEach((namespace, listener) -> {
      if (!wanted.contains(namespace)) {
        listener.close();
      }
    });
    listeners.values().removeIf(listener -> !listener.isOpen());
    warned.retainAll(wanted);
  }

  Stream<DnsListener> listeners() {
    return listeners.values().stream();
  }

  void close() {
    closeAllBut(Set.of());
  }
}
