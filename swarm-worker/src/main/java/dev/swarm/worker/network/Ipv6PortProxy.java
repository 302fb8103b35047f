package dev.swarm.worker.network;

import dev.swarm.core.network.PublishedPort;
import dev.swarm.core.network.PublishedPort.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens published ports to IPv6 clients. Tasks have only IPv4 addresses, so the daemon relays these
 * clients to the same port on 127.0.0.1.
 */
final class Ipv6PortProxy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ipv6PortProxy.class);
  private static final int MAX_CONNECTIONS = 4096;
  private static final int MAX_UDP_CLIENTS_PER_PORT = 1024;
  private static final int BACKLOG = 1024;

  private final IptablesFilterTable table;
  private final Executor threads;
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  private final CountDownLatch closed = new CountDownLatch(1);
  private Set<PublishedPort> ports = Set.of();
  private String lastFailure = "";

  private Ipv6PortProxy(KernelPrograms programs) {
    table = new IptablesFilterTable(programs, "ip6tables");
    threads =
        task -> {
          var _ =
              programs.runAsync(
                  () -> {
                    task.run();
                    return true;
                  });
        };
  }

  static Ipv6PortProxy start(KernelPrograms programs) {
    Ipv6PortProxy clients = new Ipv6PortProxy(programs);
    clients.threads.execute(clients::audit);
    return clients;
  }

  static boolean supports(PublishedPort port) {
    return port.hostAddress().isEmpty() && port.transport() != Transport.SCTP;
  }

  /**
   * Applies the DOCKER-USER firewall chain to the IPv6 clients of these ports.
   *
   * @return false on failure; no further port may then be opened
   */
  synchronized boolean filter(Set<PublishedPort> wanted) {
    if (!wanted.equals(ports) || !lastFailure.isEmpty()) {
      ports = Set.copyOf(wanted);
      writeRules();
    }
    return lastFailure.isEmpty();
  }

  private synchronized void writeRules() {
    try {
      Optional<List<String>> listing = table.list();
      if (listing.isPresent()) {
        table.apply(Ipv6InputRules.changes(listing.get(), ports));
      }
      lastFailure = "";
    } catch (KernelException e) {
      String failure = String.valueOf(e.getMessage());
      if (!failure.equals(lastFailure)) {
        LOG.warn(
            "cannot apply the IPv6 DOCKER-USER chain to published ports, so new ports accept only"
                + " IPv4 clients: {}",
            failure);
      }
      lastFailure = failure;
    }
  }

  private void audit() {
    try {
      while (!closed.await(NetworkKeeper.AUDIT_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
        writeRules();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Binds the port on all addresses, and relays IPv6 clients to 127.0.0.1 until the result is
   * closed.
   */
  Closeable open(Transport transport, int port) throws IOException {
    InetSocketAddress everywhere = new InetSocketAddress("::", port);
    InetSocketAddress target = new InetSocketAddress("127.0.0.1", port);
    if (transport == Transport.TCP) {
      ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET6);
      PortReserver.bind(socket, () -> socket.bind(everywhere, BACKLOG));
      TcpRelay relay = new TcpRelay(socket.socket(), target, connections, threads);
      threads.execute(relay::run);
      return relay;
    }
    DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET6);
    PortReserver.bind(socket, () -> socket.bind(everywhere));
    UdpRelay relay = new UdpRelay(socket, target, MAX_UDP_CLIENTS_PER_PORT);
    threads.execute(relay::run);
    return relay;
  }

  /** Removes the ip6tables rules. Close the ports first. */
  @Override
  public void close() {
    closed.countDown();
    var _ = filter(Set.of());
  }
}
