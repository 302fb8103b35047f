package dev.swarm.worker.network.dns;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.dns.DnsForwarder.Transport;
import dev.swarm.worker.network.dns.DnsQueryHandler.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The DNS server's UDP and TCP sockets on one overlay network. Connections and forwarded queries
 * are limited per network, so a flood affects no other.
 */
final class DnsListener implements AutoCloseable {
  static final int PORT = 53;
  private static final int ASKING_MAX = 1024; // as in Docker
  private static final int CONNECTIONS_MAX = 64;
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final String network;
  private final DatagramChannel datagrams;
  private final ServerSocketChannel streams;
  private final DnsQueryHandler dnsQueryHandler;
  private final Executor workers;
  private final Semaphore asking = new Semaphore(ASKING_MAX);
  private final Deque<SocketChannel> connections = new ArrayDeque<>();
  private volatile boolean retiring;

  private DnsListener(
      String network,
      DatagramChannel datagrams,
      ServerSocketChannel streams,
      DnsQueryHandler dnsQueryHandler,
      Executor workers) {
    this.network = network;
    this.datagrams = datagrams;
    this.streams = streams;
    this.dnsQueryHandler = dnsQueryHandler;
    this.workers = workers;
  }

  /**
   * Binds the sockets in the calling thread's network namespace. During a restart, they share their
   * address with those of another process.
   *
   * @param workers runs each blocking task on its own virtual thread
   */
  static DnsListener open(
      String network, Ipv4 own, DnsQueryHandler dnsQueryHandler, Executor workers)
      throws IOException {
    SocketAddress address = new InetSocketAddress(own.toString(), PORT);
    DatagramChannel datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      datagrams.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(address);
      ServerSocketChannel streams = ServerSocketChannel.open(StandardProtocolFamily.INET);
      try {
        streams.setOption(StandardSocketOptions.SO_REUSEPORT, true).bind(address);
        return new DnsListener(network, datagrams, streams, dnsQueryHandler, workers);
      } catch (IOException e) {
        streams.close();
        throw e;
      }
    } catch (IOException e) {
      datagrams.close();
      throw e;
    }
  }

  void start() {
    workers.execute(this::receive);
    workers.execute(this::accept);
  }

  boolean isOpen() {
    return datagrams.isOpen() && streams.isOpen();
  }

  private void receive() {
    ByteBuffer buffer = ByteBuffer.allocate(DnsQuery.BYTES_MAX);
    try {
      while (datagrams.isOpen()) {
        buffer.clear();
        InetSocketAddress from = (InetSocketAddress) datagrams.receive(buffer);
        if (from == null) {
          closeUnlessForwarding();
          continue;
        }
        byte[] message = new byte[buffer.flip().remaining()];
        buffer.get(message);
        switch (dnsQueryHandler.handle(network, address(from), message, Transport.UDP)) {
          case Outcome.Ignore ignore -> {}
          case Outcome.Reply(byte[] reply) -> send(reply, from);
          case Outcome.Forward forward -> askOthers(forward, from);
        }
        if (retiring) {
          datagrams.configureBlocking(false);
        }
      }
    } catch (IOException ended) {
      close();
    }
  }

  /** Only the receiving thread knows a moment at which no query is queued. */
  private void closeUnlessForwarding() throws IOException {
    if (asking.availablePermits() == ASKING_MAX) {
      close();
    } else {
      datagrams.configureBlocking(true);
    }
  }

  private void askOthers(Outcome.Forward forward, InetSocketAddress from) {
    if (!asking.tryAcquire()) {
      send(DnsQueryHandler.busy(forward), from);
      return;
    }
    workers.execute(() -> {
      try {
        send(dnsQueryHandler.forward(forward), from);
      } finally {
        asking.release();
      }
    });
  }

  private void send(byte[] reply, InetSocketAddress to) {
    try {
      datagrams.send(ByteBuffer.wrap(reply), to);
    } catch (IOException unreachable) {
      return; // The client will retry.
    }
  }

  private void accept() {
    try {
      while (streams.isOpen()) {
        SocketChannel connection = streams.accept();
        admit(connection);
        workers.execute(() -> serveConnection(connection));
      }
    } catch (IOException ended) {
      close();
    }
  }

  /**
   * Adds a connection, closing the oldest if over the limit, so that one client cannot lock others
   * out.
   */
  private void admit(SocketChannel connection) {
    SocketChannel oldest = null;
    synchronized (connections) {
      connections.add(connection);
      if (connections.size() > CONNECTIONS_MAX) {
        oldest = connections.remove();
      }
    }
    if (oldest != null) {
      close(oldest);
    }
  }

  private void serveConnection(SocketChannel connection) {
    try (Socket socket = connection.socket()) {
      socket.setSoTimeout(Math.toIntExact(IDLE.toMillis()));
      InputStream in = socket.getInputStream();
      OutputStream out = socket.getOutputStream();
      Ipv4 from = address((InetSocketAddress) connection.getRemoteAddress());
      while (true) {
        byte[] message = DnsTcpFraming.read(in, DnsQuery.BYTES_MAX);
        switch (dnsQueryHandler.handle(network, from, message, Transport.TCP)) {
          case Outcome.Ignore ignore -> {
            return;
          }
          case Outcome.Reply(byte[] reply) -> out.write(DnsTcpFraming.framed(reply));
          case Outcome.Forward forward ->
              out.write(DnsTcpFraming.framed(dnsQueryHandler.forward(forward)));
        }
      }
    } catch (IOException ended) {
      return;
    } finally {
      synchronized (connections) {
        connections.remove(connection);
      }
    }
  }

  private static Ipv4 address(InetSocketAddress from) {
    return new Ipv4(ByteBuffer.wrap(((Inet4Address) from.getAddress()).getAddress()).getInt());
  }

  private static void close(AutoCloseable channel) {
    try {
      channel.close();
    } catch (Exception e) {
      return; // The channel is unusable either way.
    }
  }

  /** Closes the sockets after the next query that leaves none unanswered. */
  void retire() {
    retiring = true;
  }

  /** Closes the sockets when no forwarded query awaits its response, or after {@code limit}. */
  void closeWhenIdle(Duration limit) throws InterruptedException {
    var _ = asking.tryAcquire(ASKING_MAX, limit.toNanos(), TimeUnit.NANOSECONDS);
    close();
  }

  @Override
  public void close() {
    close(datagrams);
    close(streams);
    synchronized (connections) {
      connections.forEach(DnsListener::close);
    }
  }
}
