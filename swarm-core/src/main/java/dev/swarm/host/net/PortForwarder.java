package dev.swarm.host.net;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Listens on loopback, and carries each connection through its own {@link Tunnel}. Thread-safe. */
public final class PortForwarder implements Closeable {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");
  private static final int BACKLOG = 128;
  private static final int FREE_PORT_ATTEMPTS = 5;

  /** Opens the tunnel for a new connection. */
  public interface Opener {
    Tunnel open() throws IOException;
  }

  private final List<ServerSocket> listeners;
  private final Opener opener;
  private final Consumer<IOException> failures;
  private final Set<ForwardedConnection> connections = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private PortForwarder(
      List<ServerSocket> listeners, Opener opener, Consumer<IOException> failures) {
    this.listeners = listeners;
    this.opener = opener;
    this.failures = failures;
  }

  /**
   * Starts to listen.
   *
   * @param port 0 for any free port
   * @param failures receives the error of each tunnel that fails, on any thread
   */
  public static PortForwarder listen(int port, Opener opener, Consumer<IOException> failures)
      throws IOException {
    PortForwarder forwarder = new PortForwarder(bind(port), opener, failures);
    for (ServerSocket listener : forwarder.listeners) {
      NodeThreads.start(() -> forwarder.accept(listener));
    }
    return forwarder;
  }

  private static List<ServerSocket> bind(int port) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return bindBothFamilies(port);
      } catch (IOException e) {
        // The kernel picks a port that is free for IPv4 only.
        if (port != 0 || attempt == FREE_PORT_ATTEMPTS) {
          throw new IOException(
              "cannot listen on local port %d: %s; choose another local port"
                  .formatted(port, Reason.of(e)),
              e);
        }
      }
    }
  }

  /** Otherwise a client of {@code localhost} could reach another server on the same IPv6 port. */
  private static List<ServerSocket> bindBothFamilies(int port) throws IOException {
    ServerSocket first = new ServerSocket(port, BACKLOG, IPV4);
    List<ServerSocket> bound = new ArrayList<>(List.of(first));
    try {
      if (hasIpv6()) {
        bound.add(new ServerSocket(first.getLocalPort(), BACKLOG, IPV6));
      }
      return bound;
    } catch (IOException e) {
      first.close();
      throw e;
    }
  }

  private static boolean hasIpv6() {
    try (ServerSocket _ = new ServerSocket(0, 1, IPV6)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the IPv4 address on which this forwarder listens. */
  public InetSocketAddress address() {
    return new InetSocketAddress(IPV4, listeners.getFirst().getLocalPort());
  }

  private void accept(ServerSocket listener) {
    try {
      while (true) {
        Socket client = listener.accept();
        NodeThreads.start(() -> serve(client));
      }
    } catch (IOException e) {
      IOException failure =
          new IOException("stopped listening on the local port: " + Reason.of(e), e);
      if (ended.completeExceptionally(failure)) {
        close();
      }
    }
  }

  private void serve(Socket client) {
    ForwardedConnection connection = new ForwardedConnection(client);
    connections.add(connection);
    if (ended.isDone()) {
      connection.abort();
    }
    connection.run(opener, failures);
    connections.remove(connection);
  }

  /** Waits until this forwarder is closed, and throws if it could no longer accept connections. */
  public void await() throws IOException {
    try {
      ended.get();
    } catch (ExecutionException e) {
      throw new IOException(Reason.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while forwarding a port");
    }
  }

  /** Stops listening, and resets the open connections. */
  @Override
  public void close() {
    ended.complete(null);
    listeners.forEach(ForwardedConnection::closeQuietly);
    connections.forEach(ForwardedConnection::abort);
  }
}
