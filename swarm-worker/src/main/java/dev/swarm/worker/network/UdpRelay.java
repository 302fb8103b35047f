package dev.swarm.worker.network;

import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays UDP datagrams from IPv6 clients to another address, with one outgoing socket per client to
 * route the replies. If there are too many clients, the least recently active one is evicted.
 */
final class UdpRelay implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(UdpRelay.class);

  private final DatagramChannel listener;
  private final InetSocketAddress target;
  private final int maxClients;
  private final Selector selector;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
  private final SequencedMap<SocketAddress, DatagramChannel> clients = new LinkedHashMap<>();

  UdpRelay(DatagramChannel listener, InetSocketAddress target, int maxClients) throws IOException {
    this.listener = listener;
    this.target = target;
    this.maxClients = maxClients;
    listener.configureBlocking(false);
    selector = Selector.open();
    listener.register(selector, SelectionKey.OP_READ);
  }

  void run() {
    try {
      while (selector.isOpen()) {
        selector.select(this::relay);
      }
    } catch (IOException | ClosedSelectorException e) {
      LOG.debug("stopped relaying datagrams to port {}: {}", target.getPort(), e.toString());
    } finally {
      clients.values().forEach(PortReserver::release);
    }
  }

  private void relay(SelectionKey key) {
    try {
      SocketAddress sender = ((DatagramChannel) key.channel()).receive(buffer.clear());
      if (sender == null) {
        return;
      }
      if (key.attachment() instanceof SocketAddress client) {
        listener.send(buffer.flip(), client);
      } else if (((InetSocketAddress) sender).getAddress() instanceof Inet6Address) {
        socketOf(sender).send(buffer.flip(), target);
      }
    } catch (IOException e) {
      LOG.debug("cannot relay a datagram for port {}: {}", target.getPort(), e.toString());
    }
  }

  private DatagramChannel socketOf(SocketAddress client) throws IOException {
    DatagramChannel socket = clients.get(client);
    if (socket == null) {
      if (clients.size() >= maxClients) {
        PortReserver.release(clients.pollFirstEntry().getValue());
      }
      socket = DatagramChannel.open(StandardProtocolFamily.INET);
      try {
        socket.connect(target).configureBlocking(false);
        socket.register(selector, SelectionKey.OP_READ, client);
      } catch (IOException | ClosedSelectorException e) {
        socket.close();
        throw e;
      }
    }
    clients.putLast(client, socket);
    return socket;
  }

  @Override
  public void close() throws IOException {
    try (listener) {
      selector.close();
    }
  }
}
