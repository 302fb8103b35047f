package dev.swarm.worker.network;

import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Opens published ports to IPv6 clients. Tasks have only IPv4 addresses, so the daemon relays these
 * clients to the same port on a loopback address.
 */
final class Ipv6PortProxy implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 4096;
  private static final int MAX_UDP_CLIENTS_PER_PORT = 1024;
  private static final int BACKLOG = 1024;

  private final Ipv6InputFilter filter;
  private final Executor threads;
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);

  private Ipv6PortProxy(KernelPrograms programs, Runnable onFiltered) {
    filter = new Ipv6InputFilter(programs, onFiltered);
    threads =
        task -> {
          var _ =
              programs.runAsync(() -> {
                task.run();
                return true;
              });
        };
  }

  static Ipv6PortProxy start(KernelPrograms programs, Runnable onFiltered) {
    Ipv6PortProxy proxy = new Ipv6PortProxy(programs, onFiltered);
    proxy.threads.execute(proxy.filter::run);
    return proxy;
  }

  static boolean supports(PublishedPort port) {
    return port.hostAddress().isEmpty() && port.transport() != Transport.SCTP;
  }

  /** See {@link Ipv6InputFilter#want}. */
  Set<PublishedPort> filter(Set<PublishedPort> wanted) {
    return filter.want(wanted);
  }

  /** Binds the port on all addresses, and relays IPv6 clients until the result is closed. */
  Closeable open(Transport transport, int port) throws IOException {
    InetSocketAddress everywhere = new InetSocketAddress("::", port);
    InetSocketAddress target = new InetSocketAddress(ClientAliases.RELAY_TARGET.toString(), port);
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
    filter.close();
  }
}
