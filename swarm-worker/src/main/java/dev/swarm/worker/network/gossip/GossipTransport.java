package dev.swarm.worker.network.gossip;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.network.gossip.GossipMember;
import dev.swarm.core.network.gossip.Keyring;
import dev.swarm.core.network.gossip.MalformedException;
import dev.swarm.core.network.gossip.MemberAddress;
import dev.swarm.core.network.gossip.Message;
import dev.swarm.core.network.gossip.MessageCodec;
import dev.swarm.core.network.gossip.Sending;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.network.Underlay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP and TCP sockets of one gossip member. The reader thread answers UDP pings itself, so they
 * are never queued. Thread-safe.
 */
final class GossipTransport implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GossipTransport.class);
  private static final int DATAGRAM_BYTES_MAX = 65_535;
  private static final int BUFFER_BYTES = 2 << 20;
  private static final int STREAMS_MAX = 128;

  /**
   * The connection limit per host, so that one unauthenticated client cannot use all connections.
   */
  private static final int STREAMS_OF_ONE_MAX = 16;

  private static final long LEFT_WITHIN_MILLIS = 500;
  private static final Duration STREAM_ENDS_AFTER = Duration.ofSeconds(10);

  private final String name;
  private final Supplier<Keyring> keys;
  private final Supplier<byte[]> nonces;
  private final Inbox inbox;
  private final EventLoop deadlines;
  private final Executor workers;
  private final GossipStreamCodec gossipStreamCodec;
  private final Semaphore open = new Semaphore(STREAMS_MAX);
  private final Map<InetAddress, Integer> openByHost = new ConcurrentHashMap<>();
  private final InetAddress host;
  private final DatagramChannel datagrams;
  private final ServerSocket server;
  private final CountDownLatch listening = new CountDownLatch(2);

  /** Receives gossip messages from other nodes, on any thread. */
  interface Inbox {
    void received(Message message, MemberAddress from);

    /** Handles a TCP request, and blocks until the reply is ready. */
    Optional<Message> asked(Message message, MemberAddress from);

    void answered(Message message, MemberAddress from);
  }

  /**
   * Binds the sockets and starts receiving.
   *
   * @param reader reads datagrams until this port is closed
   * @param deadlines closes connections that take too long
   * @param workers provides a thread for each connection
   * @throws IOException if the port is in use
   */
  GossipTransport(
      String name,
      MemberAddress address,
      Supplier<Keyring> keys,
      Supplier<byte[]> nonces,
      Inbox inbox,
      Executor reader,
      EventLoop deadlines,
      Executor workers)
      throws IOException {
    this.name = name;
    this.keys = keys;
    this.nonces = nonces;
    this.inbox = inbox;
    this.deadlines = deadlines;
    this.workers = workers;
    gossipStreamCodec = new GossipStreamCodec(nonces);
    host = bindAddress(address.ip());
    InetSocketAddress at = new InetSocketAddress(host, address.port());
    datagrams = DatagramChannel.open();
    try {
      datagrams.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
      datagrams.bind(at);
      server = new ServerSocket();
      server.setReuseAddress(true);
      server.bind(at, STREAMS_MAX);
    } catch (IOException e) {
      datagrams.close();
      throw e;
    }
    reader.execute(() -> listen(this::readDatagrams));
    workers.execute(() -> listen(this::acceptStreams));
  }

  private void listen(Runnable untilClosed) {
    try {
      untilClosed.run();
    } finally {
      listening.countDown();
    }
  }

  private void readDatagrams() {
    ByteBuffer buffer = ByteBuffer.allocate(DATAGRAM_BYTES_MAX);
    while (datagrams.isOpen()) {
      try {
        buffer.clear();
        if (datagrams.receive(buffer) instanceof InetSocketAddress from) {
          byte[] encrypted = Arrays.copyOf(buffer.array(), buffer.position());
          read(encrypted, new MemberAddress(IpAddress.of(from.getAddress()), from.getPort()));
        }
      } catch (IOException e) {
        LOG.debug("cannot receive a gossip datagram: {}", Reason.of(e));
      } catch (MalformedException | RuntimeException e) {
        LOG.debug("cannot process a gossip datagram: {}", Reason.of(e));
      }
    }
  }

  private void read(byte[] encrypted, MemberAddress from) throws MalformedException {
    for (Message message : MessageCodec.datagram(keys.get().open(encrypted))) {
      if (message instanceof Message.Ping ping) {
        GossipMember.answer(name, ping, from).ifPresent(this::send);
      } else {
        inbox.received(message, from);
      }
    }
  }

  /** Returns the advertised address, or the wildcard if no interface has it (1:1 NAT). */
  private static InetAddress bindAddress(IpAddress advertised) {
    InetAddress address = advertised.toInetAddress();
    return address.isLoopbackAddress() || Underlay.at(advertised).isPresent()
        ? address
        : new InetSocketAddress(0).getAddress();
  }

  private void acceptStreams() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        if (enters(socket.getInetAddress())) {
          workers.execute(() -> serve(socket));
        } else {
          socket.close();
        }
      } catch (IOException e) {
        LOG.debug("cannot accept a gossip connection: {}", Reason.of(e));
      }
    }
  }

  private boolean enters(InetAddress from) {
    if (!open.tryAcquire()) {
      return false;
    }
    if (openByHost.merge(from, 1, Integer::sum) > STREAMS_OF_ONE_MAX) {
      leaves(from);
      return false;
    }
    return true;
  }

  private void leaves(InetAddress from) {
    openByHost.computeIfPresent(from, (key, count) -> count == 1 ? null : count - 1);
    open.release();
  }

  private void serve(Socket socket) {
    InetAddress caller = socket.getInetAddress();
    var deadline = deadlines.schedule(STREAM_ENDS_AFTER, () -> end(socket));
    try (socket) {
      MemberAddress from = MemberAddress.at(IpAddress.of(caller));
      Optional<Message> asked = gossipStreamCodec.read(socket.getInputStream(), keys.get());
      Optional<Message> answer = asked.flatMap(message -> inbox.asked(message, from));
      if (answer.isPresent()) {
        gossipStreamCodec.write(socket.getOutputStream(), answer.get(), keys.get());
      }
    } catch (IOException | MalformedException | RuntimeException e) {
      LOG.debug("gossip connection from {} failed: {}", caller, Reason.of(e));
    } finally {
      deadline.cancel();
      leaves(caller);
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("cannot close a gossip connection: {}", Reason.of(e));
    }
  }

  /** Sends a message on a best-effort basis. I/O failures are only logged. */
  void send(Sending sending) {
    switch (sending) {
      case Sending.Datagram datagram -> {
        try {
          var _ =
              datagrams.send(
                  ByteBuffer.wrap(keys.get().seal(datagram.plain(), nonces.get())),
                  socketAddress(datagram.to()));
        } catch (IOException e) {
          LOG.debug("cannot send a gossip datagram to {}: {}", datagram.to(), Reason.of(e));
        }
      }
      case Sending.Telling telling ->
          workers.execute(() -> sendOverTcp(telling.to(), telling.message(), false));
      case Sending.Asking asking ->
          workers.execute(() -> sendOverTcp(asking.to(), asking.message(), true));
    }
  }

  private static InetSocketAddress socketAddress(MemberAddress address) {
    return new InetSocketAddress(address.ip().toInetAddress(), address.port());
  }

  private void sendOverTcp(MemberAddress to, Message message, boolean expectsReply) {
    Socket socket = new Socket();
    var deadline = deadlines.schedule(STREAM_ENDS_AFTER, () -> end(socket));
    try (socket) {
      socket.bind(new InetSocketAddress(host, 0));
      socket.connect(socketAddress(to));
      gossipStreamCodec.write(socket.getOutputStream(), message, keys.get());
      if (expectsReply) {
        gossipStreamCodec
            .read(socket.getInputStream(), keys.get())
            .ifPresent(answer -> inbox.answered(answer, to));
      }
    } catch (IOException | MalformedException e) {
      LOG.debug("gossip exchange with {} failed: {}", to, Reason.of(e));
    } finally {
      deadline.cancel();
    }
  }

  /**
   * Closes the sockets, and waits briefly for the reading threads to exit, which frees the port.
   */
  @Override
  public void close() {
    try (datagrams;
        server) {
      LOG.debug("closing this node's gossip port (member name {})", name);
    } catch (IOException e) {
      LOG.debug("cannot close the gossip port: {}", Reason.of(e));
    }
    try {
      if (!listening.await(LEFT_WITHIN_MILLIS, TimeUnit.MILLISECONDS)) {
        LOG.debug(
            "this node's gossip port was closed, but its reader thread has not stopped yet"
                + " (member name {})",
            name);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
