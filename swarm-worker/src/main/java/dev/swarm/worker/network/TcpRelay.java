package dev.swarm.worker.network;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts TCP connections from IPv6 clients and relays them to another address. */
final class TcpRelay implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(TcpRelay.class);
  private static final int BUFFER_BYTES = 8 << 10;
  private static final int CONNECT_MILLIS = 30_000;
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final Semaphore permits;
  private final Executor threads;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Creates a relay. Each connection takes a permit, and is reset if none is left. */
  TcpRelay(ServerSocket listener, InetSocketAddress target, Semaphore permits, Executor threads) {
    this.listener = listener;
    this.target = target;
    this.permits = permits;
    this.threads = threads;
  }

  void run() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        // IPv4 clients get here only while the NAT rules are missing, and have passed no filter.
        if (client.getInetAddress() instanceof Inet6Address && permits.tryAcquire()) {
          threads.execute(() -> serve(client));
        } else {
          reset(client);
        }
      } catch (IOException e) {
        LOG.debug("cannot accept a client on port {}: {}", target.getPort(), e.getMessage());
        LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
      }
    }
  }

  private void serve(Socket client) {
    Socket server = new Socket(Proxy.NO_PROXY);
    Set<Socket> both = Set.of(client, server);
    sockets.addAll(both);
    try (client;
        server) {
      if (!listener.isClosed() && connect(client, server)) {
        CompletableFuture<Void> replies =
            CompletableFuture.runAsync(() -> copy(server, client), threads);
        copy(client, server);
        replies.join();
      }
    } catch (IOException e) {
      LOG.debug("cannot close a proxied TCP connection to a published port: {}", e.getMessage());
    } finally {
      sockets.removeAll(both);
      permits.release();
    }
  }

  private boolean connect(Socket client, Socket server) {
    try {
      server.connect(target, CONNECT_MILLIS);
      for (Socket socket : Set.of(client, server)) {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
      }
      return true;
    } catch (IOException e) {
      reset(client);
      return false;
    }
  }

  /** Forwards the end of the stream as a half-close, and a failure as a reset. */
  private static void copy(Socket from, Socket to) {
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        out.write(buffer, 0, length);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      reset(from);
      reset(to);
    }
  }

  private static void reset(Socket socket) {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException alreadyClosed) {
      LOG.trace(
          "cannot reset a proxied TCP connection to a published port: {}",
          alreadyClosed.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    sockets.forEach(TcpRelay::reset);
  }
}
