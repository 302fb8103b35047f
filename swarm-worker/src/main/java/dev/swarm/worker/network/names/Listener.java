package dev.swarm.worker.network.names;

import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.network.names.Answering.Outcome;
import dev.swarm.worker.network.names.Forwarder.Transport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * The DNS server's UDP and TCP sockets on one network. Each listener has its own limits, so a flood
 * affects only that network.
 */
final class Listener implements AutoCloseable {
  static final int PORT = 53;
  private static final int ASKING_MAX = 1024; // as in Docker
  private static final int CONNECTIONS_MAX = 64;
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final String network;
  private final DatagramChannel datagrams;
  private final ServerSocketChannel streams;
  private final Answering answering;
  private final Executor workers;
  private final Semaphore asking = new Semaphore(ASKING_MAX);
  private final Deque<SocketChannel> connections = new ArrayDeque<>();

  private Listener(
      String network,
      DatagramChannel datagrams,
      ServerSocketChannel streams,
      Answering answering,
      Executor workers) {
    this.network = network;
    this.datagrams = datagrams;
    this.streams = streams;
    this.answering = answering;
    this.workers = workers;
  }

  /**
   * Binds the sockets in the calling thread's network namespace.
   *
   * @param workers runs each blocking task on its own virtual thread
   */
  static Listener open(String network, Ipv4 own, Answering answering, Executor workers)
      throws IOException {
    SocketAddress address = new InetSocketAddress(own.toString(), PORT);
    DatagramChannel datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      datagrams.bind(address);
      ServerSocketChannel streams = ServerSocketChannel.open(StandardProtocolFamily.INET);
      try {
        streams.bind(address);
        return new Listener(network, datagrams, streams, answering, workers);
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
    ByteBuffer buffer = ByteBuffer.allocate(Query.BYTES_MAX);
    try {
      while (datagrams.isOpen()) {
        buffer.clear();
        InetSocketAddress from = (InetSocketAddress) datagrams.receive(buffer);
        byte[] message = new byte[buffer.flip().remaining()];
        buffer.get(message);
        switch (answering.hear(network, address(from), message, Transport.UDP)) {
          case Outcome.Silence _ -> {}
          case Outcome.Reply(byte[] reply) -> send(reply, from);
          case Outcome.Ask ask -> askOthers(ask, from);
        }
      }
    } catch (IOException ended) {
      close();
    }
  }

  private void askOthers(Outcome.Ask ask, InetSocketAddress from) {
    if (!asking.tryAcquire()) {
      send(Answering.busy(ask), from);
      return;
    }
    workers.execute(
        () -> {
          try {
            send(answering.ask(ask), from);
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
        workers.execute(() -> converse(connection));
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

  private void converse(SocketChannel connection) {
    try (Socket socket = connection.socket()) {
      socket.setSoTimeout(Math.toIntExact(IDLE.toMillis()));
      InputStream in = socket.getInputStream();
      OutputStream out = socket.getOutputStream();
      Ipv4 from = address((InetSocketAddress) connection.getRemoteAddress());
      while (true) {
        byte[] message = Streams.read(in, Query.BYTES_MAX);
        switch (answering.hear(network, from, message, Transport.TCP)) {
          case Outcome.Silence _ -> {
            return;
          }
          case Outcome.Reply(byte[] reply) -> out.write(Streams.framed(reply));
          case Outcome.Ask ask -> out.write(Streams.framed(answering.ask(ask)));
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

  @Override
  public void close() {
    close(datagrams);
    close(streams);
    synchronized (connections) {
      connections.forEach(Listener::close);
    }
  }
}
