package dev.swarm.cli.daemon.api.users;

import dev.swarm.cli.daemon.api.http.ApiAuthenticator;
import dev.swarm.cli.daemon.api.http.SignInAudit;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.UserServerKeys;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.manager.rpc.tls.UserAuthenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the HTTPS port for users open while this node is a manager and user access is enabled. */
public final class UserPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserPort.class);
  private static final Duration CHECK_PERIOD = Duration.ofMillis(500);
  private static final Duration CLOSED_CHECK_PERIOD = Duration.ofSeconds(2);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(3);

  /** Creates a listener with the limits of the server's other TCP listeners. */
  public interface Listeners {
    ServerConnector create(InetSocketAddress address, SslContextFactory.Server tls);
  }

  private record Open(
      ServerConnector connector, SslContextFactory.Server tls, UserServerKeys keys) {}

  private final Supplier<Optional<ManagerUsers>> users;
  private final UserConnections connections;
  private final Listeners listeners;
  private final Clock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Optional<String> problem = Optional.empty();

  private final Map<InetSocketAddress, Open> open = new HashMap<>(); // guarded by this

  public UserPort(
      Supplier<Optional<ManagerUsers>> users,
      UserConnections connections,
      Listeners listeners,
      Clock clock) {
    this.users = users;
    this.connections = connections;
    this.listeners = listeners;
    this.clock = clock;
  }

  /** Polls, because the manager may stop, its keys are renewed, and a port may become free. */
  public void start(Server server) {
    server
        .getThreadPool()
        .execute(() -> {
          do {
            reconcile();
            connections.prune();
          } while (pause(isOpen() ? CHECK_PERIOD : CLOSED_CHECK_PERIOD));
        });
  }

  private synchronized boolean isOpen() {
    return !open.isEmpty();
  }

  /** Returns why this manager does not accept users although it should. */
  public Optional<String> problem() {
    return problem;
  }

  /**
   * Waits briefly until this manager has received the setting, and returns any {@link #problem}.
   */
  public Optional<String> awaitEnabled(int port) {
    long startNanos = clock.nanoTime();
    while (users
        .get()
        .flatMap(here -> here.authenticator().endpoint())
        .filter(wanted -> wanted.port() == port)
        .isEmpty()) {
      if (clock.nanoTime() - startNanos > APPLY_TIMEOUT.toNanos()
          || !pause(Duration.ofMillis(20))) {
        return Optional.empty();
      }
    }
    reconcile();
    return problem;
  }

  /** Returns false if this port is closed permanently. */
  private boolean pause(Duration duration) {
    try {
      return !closed.await(duration.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized void reconcile() {
    Optional<String> before = problem;
    try {
      Optional<ManagerUsers> here = closed.getCount() == 0 ? Optional.empty() : users.get();
      Optional<UserAuthenticator.Endpoint> wanted =
          here.flatMap(each -> each.authenticator().endpoint());
      List<InetSocketAddress> addresses =
          wanted
              .map(each -> addresses(here.orElseThrow().address(), each.port()))
              .orElse(List.of());
      stopAllBut(addresses);
      for (InetSocketAddress address : addresses) {
        serve(address, wanted.orElseThrow().keys());
      }
      problem = Optional.empty();
    } catch (Exception e) {
      String cause = e.getCause() == null ? "" : " (" + Reason.of(e.getCause()) + ")";
      problem =
          Optional.of(
              "this manager cannot accept users: %s%s; free the port, or choose another with 'swarm user enable --port'"
                  .formatted(Reason.of(e), cause));
      if (!problem.equals(before)) {
        LOG.warn("{}", problem.get());
      }
    }
  }

  /** SSH tunnels connect to 127.0.0.1, because a client may know a manager only by an alias. */
  private static List<InetSocketAddress> addresses(InetAddress listen, int port) {
    InetSocketAddress own = new InetSocketAddress(listen, port);
    return listen.isAnyLocalAddress()
        ? List.of(own)
        : List.of(own, new InetSocketAddress("127.0.0.1", port));
  }

  private void serve(InetSocketAddress address, UserServerKeys keys) throws Exception {
    Open now = open.get(address);
    if (now != null) {
      if (!now.keys().equals(keys)) {
        now.tls().reload(tls -> tls.setSslContext(UserTlsContexts.server(keys, clock)));
        open.put(address, new Open(now.connector(), now.tls(), keys));
      }
      return;
    }
    SslContextFactory.Server tls = new SslContextFactory.Server();
    tls.setSslContext(UserTlsContexts.server(keys, clock));
    tls.setNeedClientAuth(true);
    ServerConnector connector = listeners.create(address, tls);
    connector.addBean((ApiAuthenticator) connections::ofUserPort);
    connector.addBean(new SignInAudit("user port"));
    try {
      connector.open();
      connector.start();
    } catch (Exception e) {
      connector.stop();
      connector.close();
      throw e;
    }
    open.put(address, new Open(connector, tls, keys));
    LOG.info("accepting users on https://{}", HostPort.of(address));
  }

  private void stopAllBut(List<InetSocketAddress> kept) throws Exception {
    for (InetSocketAddress address : List.copyOf(open.keySet())) {
      if (!kept.contains(address)) {
        Objects.requireNonNull(open.remove(address)).connector().stop();
        LOG.info("no longer accepting users on https://{}", HostPort.of(address));
      }
    }
  }

  @Override
  public void close() {
    closed.countDown();
    reconcile();
  }
}
