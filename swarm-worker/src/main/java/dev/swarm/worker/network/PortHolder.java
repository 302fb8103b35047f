package dev.swarm.worker.network;

import dev.swarm.core.network.PublishedPort;
import dev.swarm.core.network.PublishedPort.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the node's published ports, so that no other program takes one unawares, and finds out
 * which of them others hold: those stay theirs. Nobody ever connects to what is held here, for
 * packets turn off before. Touched by one thread at a time.
 */
final class PortHolder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortHolder.class);

  private final Map<Key, Closeable> held = new HashMap<>();
  private final Set<Key> foreign = new HashSet<>();

  private record Key(Transport transport, int port) {
    static Key of(PublishedPort port) {
      return new Key(port.transport(), port.published());
    }

    @Override
    public String toString() {
      return port + "/" + transport.word();
    }
  }

  /** Holds these and no others; returns those that it cannot have. */
  Set<PublishedPort> hold(Collection<PublishedPort> wanted) {
    Set<Key> keys = new HashSet<>();
    Set<PublishedPort> taken = new HashSet<>();
    for (PublishedPort port : wanted) {
      Key key = Key.of(port);
      keys.add(key);
      if (!take(key)) {
        taken.add(port);
      }
    }
    foreign.retainAll(keys);
    held.entrySet()
        .removeIf(
            entry -> {
              boolean over = !keys.contains(entry.getKey());
              if (over) {
                release(entry.getValue());
              }
              return over;
            });
    return taken;
  }

  private boolean take(Key key) {
    if (held.containsKey(key)) {
      return true;
    }
    try {
      held.put(key, open(key));
      if (foreign.remove(key)) {
        LOG.info(
            "published port {} is free again on this node and now routes to the service that"
                + " publishes the port",
            key);
      }
      return true;
    } catch (BindException e) {
      if (foreign.add(key)) {
        LOG.warn(
            "port {} is published, but {} already uses that port on this node; the service is"
                + " reachable through the other nodes",
            key,
            PortOwner.of(key.transport(), key.port()));
      }
      return false;
    } catch (IOException e) {
      LOG.warn(
          "cannot bind port {} to reserve it for a service; publishing the port anyway: {}",
          key,
          e.getMessage());
      return true;
    }
  }

  private static Closeable open(Key key) throws IOException {
    // Not those of IPv6: nobody turns off there, and who connects is to be refused, not to wait.
    InetSocketAddress everywhere = new InetSocketAddress("0.0.0.0", key.port());
    return switch (key.transport()) {
      case TCP -> {
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET);
        yield bound(socket, () -> socket.bind(everywhere, 1));
      }
      case UDP -> {
        DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET);
        yield bound(socket, () -> socket.bind(everywhere));
      }
      case SCTP -> () -> {}; // Java has no such socket on every machine
    };
  }

  private interface Binding {
    void bind() throws IOException;
  }

  private static Closeable bound(Closeable socket, Binding binding) throws IOException {
    try {
      binding.bind();
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static void release(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("cannot close the socket that reserved a published port: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    held.values().forEach(PortHolder::release);
    held.clear();
  }
}
