package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.dns.Names;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.host.SystemClock;
import dev.swarm.v1.PathReport;
import dev.swarm.worker.api.ProxyRequests;
import dev.swarm.worker.network.NamespaceSockets;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The DNS server for this node's containers, on UDP and TCP port 53 of the node's address on each
 * overlay network. It resolves swarm names itself, and forwards others to the servers that {@link
 * UpstreamSelector} selects.
 *
 * <p>Its sockets are in the networks' namespaces. Once a second, it reopens those whose namespace
 * was recreated.
 *
 * <p>It also probes other nodes' resolvers periodically, to detect blocked overlay traffic.
 */
public final class Resolver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(5);
  private static final Duration CHECK_EVERY = Duration.ofSeconds(3);
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration FORWARD_WAIT = Duration.ofSeconds(1);

  /** A socket that gets no query for this long is unlikely to have one queued when it closes. */
  private static final Duration RETIRE_WAIT = Duration.ofMillis(300);

  private record DesiredListener(Path namespace, Ipv4 address) {}

  private record ListenerBinding(Object namespace, Ipv4 address) {}

  private record OpenListener(ListenerBinding binding, DnsListener listener) {}

  private final EventLoop loop;
  private final Executor workers;
  private final Path namespaces;
  private final DnsQueryHandler dnsQueryHandler;
  private final ProxyResolvers proxies;
  private final Map<String, OpenListener> open = new HashMap<>();
  private final Set<String> warned = new HashSet<>();

  private volatile Names names = Names.none(new NodeId(""));
  private volatile Map<String, DesiredListener> wanted = Map.of();
  private final OverlayPathMonitor paths;
  private Cancellable next = () -> {};
  private Cancellable nextCheck;

  /** The latest network state, until it has been applied to the kernel. */
  private Optional<NetworkView> ahead = Optional.empty();

  private boolean closed;

  /**
   * Creates the DNS server.
   *
   * @param loop a dedicated loop on a platform thread, which enters namespaces to open sockets
   * @param workers runs each blocking task on its own virtual thread
   * @param namespaces the directory of named namespaces, {@code /run/netns}
   * @param resolvConf the host's resolv.conf
   * @param configured looks up a container's {@code --dns} servers; called on {@code workers}
   * @param random must be unpredictable and thread-safe
   */
  public Resolver(
      EventLoop loop,
      Executor workers,
      Path namespaces,
      Path resolvConf,
      ConfiguredServers configured,
      RandomGenerator random) {
    this.loop = loop;
    this.workers = workers;
    this.namespaces = namespaces;
    var upstreams =
        new UpstreamSelector(configured, DnsDefaults.withResolvConf(resolvConf), this::listensOn);
    this.dnsQueryHandler =
        new DnsQueryHandler(
            () -> names,
            upstreams,
            new DnsForwarder(
                new UpstreamSockets(),
                random,
                DnsForwarder.TOTAL_TIMEOUT,
                workers,
                new SystemClock()),
            random);
    proxies = new ProxyResolvers(dnsQueryHandler, workers, upstreams::namespace);
    paths =
        new OverlayPathMonitor(
            new DnsForwarder(new UpstreamSockets(), random, CHECK_TIMEOUT),
            DnsListener.PORT,
            new SystemClock());
    nextCheck = loop.schedule(CHECK_EVERY, this::check);
  }

  private boolean listensOn(Ipv4 address) {
    return wanted.values().stream().anyMatch(listener -> listener.address().equals(address));
  }

  private void check() {
    workers.execute(() -> {
      try {
        paths.probe();
      } finally {
        checkLater();
      }
    });
  }

  private synchronized void checkLater() {
    if (!closed) {
      nextCheck = loop.schedule(CHECK_EVERY, this::check);
    }
  }

  /** Must be called before the first network state arrives. */
  public void reportProxyRequestsTo(ProxyRequests listener) {
    proxies.reportTo(listener);
  }

  public Names names() {
    return names;
  }

  /** Returns a message, with a remedy, for each node that overlay traffic does not reach. */
  public List<String> blocked() {
    return paths.warnings();
  }

  public PathReport paths() {
    return paths.report();
  }

  /**
   * Updates the DNS records now, and opens listeners asynchronously. Call after {@code view} has
   * been applied to the kernel.
   */
  public synchronized void update(NetworkView view, NodeFacts facts) {
    serve(view, facts.node());
    paths.update(view, facts);
  }

  /** Answers from an earlier daemon's network state, unless a reboot has removed its networks. */
  public synchronized void resume(NetworkView saved, NodeId node) {
    if (saved.networks().keySet().stream()
        .allMatch(id ->
            NamespaceSockets.isNamespace(namespaces.resolve(NodeFacts.namespaceOf(node, id))))) {
      serve(saved, node);
    }
  }

  private void serve(NetworkView view, NodeId node) {
    Names before = names;
    names = (before.isOf(node) ? before : Names.none(node)).after(ahead.orElse(view));
    proxies.follow(ahead.orElse(view));
    proxies.find(view, node);
    ahead = ahead.filter(later -> later != view);
    Map<String, DesiredListener> next = new HashMap<>();
    view.networks()
        .forEach((id, state) ->
            state
                .nodes()
                .find(node)
                .flatMap(NetworkNode::address)
                .ifPresent(own -> {
                  Path namespace = namespaces.resolve(NodeFacts.namespaceOf(node, id));
                  next.put(id, new DesiredListener(namespace, own));
                }));
    wanted = Map.copyOf(next);
    loop.execute(this::reconcileListeners);
  }

  /**
   * Closes the listeners of networks that are not in {@code next}. Call before {@code next} is
   * applied to the kernel, because an open socket keeps a namespace alive. Also updates the DNS
   * records early, so that dead tasks leave DNS quickly.
   */
  public synchronized void expect(NetworkView next) {
    Map<String, DesiredListener> kept = new HashMap<>(wanted);
    kept.keySet().retainAll(next.networks().keySet());
    wanted = Map.copyOf(kept);
    shutAllBut(kept.keySet());
    ahead = Optional.of(next);
    proxies.follow(next);
    loop.execute(this::nameAhead);
  }

  private synchronized void nameAhead() {
    ahead.ifPresent(view -> names = names.after(view));
  }

  private void shutAllBut(Set<String> networks) {
    Set<String> gone = new HashSet<>(open.keySet());
    gone.removeAll(networks);
    gone.forEach(this::shut);
  }

  private synchronized void reconcileListeners() {
    if (closed) {
      return;
    }
    next.cancel();
    shutAllBut(wanted.keySet());
    wanted.forEach(this::keepOpen);
    proxies.reconcile();
    // A proxy's container starts without an update, and needs its listener soon.
    boolean waits = !open.keySet().containsAll(wanted.keySet()) || proxies.hasAny();
    next = loop.schedule(waits ? CHECK_INTERVAL : IDLE_CHECK_INTERVAL, this::reconcileListeners);
  }

  private void shut(String network) {
    Optional.ofNullable(open.remove(network)).ifPresent(gone -> gone.listener().close());
  }

  private void keepOpen(String network, DesiredListener desired) {
    try {
      ListenerBinding listenerBinding =
          new ListenerBinding(NamespaceSockets.identity(desired.namespace()), desired.address());
      OpenListener now = open.get(network);
      if (now != null && now.binding().equals(listenerBinding) && now.listener().isOpen()) {
        return;
      }
      shut(network);
      DnsListener dnsListener =
          NamespaceSockets.in(
              desired.namespace(),
              () -> DnsListener.open(network, desired.address(), dnsQueryHandler, workers));
      open.put(network, new OpenListener(listenerBinding, dnsListener));
      dnsListener.start();
      warned.remove(network);
    } catch (IOException e) {
      // An open socket would keep a deleted namespace and its VXLAN device alive.
      shut(network);
      if (warned.add(network)) {
        LOG.warn("cannot serve DNS on network {}, retrying: {}", network, e.toString());
      }
    }
  }

  /** Closes the sockets without losing a query, because another process serves them. */
  public void handOver() throws InterruptedException {
    List<DnsListener> listeners;
    synchronized (this) {
      closed = true;
      listeners =
          Stream.concat(open.values().stream().map(OpenListener::listener), proxies.listeners())
              .toList();
    }
    listeners.forEach(DnsListener::retire);
    Thread.sleep(RETIRE_WAIT);
    Clock clock = new SystemClock();
    long deadline = clock.nanoTime() + FORWARD_WAIT.toNanos();
    for (DnsListener listener : listeners) {
      listener.closeWhenIdle(Duration.ofNanos(deadline - clock.nanoTime()));
    }
    close();
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
    nextCheck.cancel();
    shutAllBut(Set.of());
    proxies.close();
  }

  private final class UpstreamSockets implements DnsForwarder.SocketOpener {
    @Override
    public DatagramChannel datagrams(Server server) throws IOException {
      return from(server, DatagramChannel::open);
    }

    @Override
    public SocketChannel stream(Server server) throws IOException {
      return from(server, SocketChannel::open);
    }

    private <T extends AutoCloseable> T from(Server server, NamespaceSockets.Opening<T> opening)
        throws IOException {
      if (server.container().isPresent()) {
        return NamespaceSockets.by(loop, server.container().get(), opening);
      }
      if (server.network().isEmpty()) {
        return opening.open();
      }
      DesiredListener desired = wanted.get(server.network().get());
      if (desired == null) {
        throw new IOException("this node has no address on network " + server.network().get());
      }
      return NamespaceSockets.by(loop, desired.namespace(), opening);
    }
  }
}
