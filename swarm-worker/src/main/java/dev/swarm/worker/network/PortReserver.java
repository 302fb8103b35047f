package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the node's published ports, so that no other program takes one, and detects the ports that
 * other programs already use. While the NAT rules exist, they redirect IPv4 clients before those
 * reach these sockets. Not thread-safe.
 */
final class PortReserver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortReserver.class);

  private final Map<Key, Closeable> held = new HashMap<>();
  private final Set<Key> foreign = new HashSet<>();

  /** Ports that are held for IPv4 only, until their IPv6 firewall rules exist. */
  private final Set<Key> unfiltered = new HashSet<>();

  private @Nullable Ipv6PortProxy ipv6;
  private boolean closed;

  private record Key(Transport transport, int port, Optional<Ipv4> address) {
    static Key of(PublishedPort port) {
      return new Key(port.transport(), port.published(), port.hostAddress());
    }

    @Override
    public String toString() {
      return address.map(host -> host + ":").orElse("") + port + "/" + transport.word();
    }
  }

  /**
   * Makes ports that are bound later accept IPv6 clients too, once their firewall rules exist.
   *
   * @param onFiltered called on another thread when rules were added; it must call {@link #hold}
   */
  void acceptIpv6Clients(KernelPrograms programs, Runnable onFiltered) {
    if (ipv6 == null) {
      ipv6 = Ipv6PortProxy.start(programs, onFiltered);
    }
  }

  /**
   * Binds these ports and releases all others.
   *
   * @return the ports whose bind was refused; other I/O errors are only logged
   */
  Set<PublishedPort> hold(Collection<PublishedPort> ports) {
    if (closed) {
      return Set.of();
    }
    // Earlier releases stored unassigned ports as 0.
    List<PublishedPort> wanted = ports.stream().filter(port -> port.published() != 0).toList();
    Set<Key> keys = wanted.stream().map(Key::of).collect(Collectors.toSet());
    // Release first: a port that moves to another address would conflict with itself.
    List.copyOf(held.keySet()).stream().filter(key -> !keys.contains(key)).forEach(this::unbind);
    foreign.retainAll(keys);
    Set<Key> filtered = filterIpv6Clients(wanted);
    filtered.stream().filter(unfiltered::contains).forEach(this::unbind);
    Set<PublishedPort> taken = new HashSet<>();
    for (PublishedPort port : wanted) {
      if (!held.containsKey(Key.of(port)) && !take(port, filtered.contains(Key.of(port)))) {
        taken.add(port);
      }
    }
    return taken;
  }

  /** Requests IPv6 firewall rules for the ports, and returns the ports that already have them. */
  private Set<Key> filterIpv6Clients(List<PublishedPort> ports) {
    if (ipv6 == null) {
      return Set.of();
    }
    Set<PublishedPort> relayed =
        ports.stream().filter(Ipv6PortProxy::supports).collect(Collectors.toSet());
    return ipv6.filter(relayed).stream().map(Key::of).collect(Collectors.toSet());
  }

  /**
   * Why this port's bind was refused in {@link #hold}; empty if it succeeded or failed with another
   * I/O error.
   */
  Optional<String> refusal(PublishedPort port) {
    Key key = Key.of(port);
    if (!foreign.contains(key)) {
      return Optional.empty();
    }
    return Optional.of(
        lacksAddress(key)
            ? "cannot publish port %s: this node does not have that address".formatted(key)
            : "port %s of this node is held by %s"
                .formatted(key, PortOwnerLookup.of(key.transport(), key.port())));
  }

  private boolean take(PublishedPort port, boolean filtered) {
    Key key = Key.of(port);
    try {
      held.put(key, Ipv6PortProxy.supports(port) ? openForAllClients(key, filtered) : open(key));
      if (foreign.remove(key)) {
        LOG.info(
            "published port {} is free again on this node and now routes to the service that"
                + " publishes the port",
            key);
      }
      return true;
    } catch (BindException e) {
      if (foreign.add(key)) {
        logUnavailable(key);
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

  private static void logUnavailable(Key key) {
    if (lacksAddress(key)) {
      LOG.info("published port {} stays closed on this node until the node has that address", key);
    } else {
      LOG.warn(
          "port {} is published, but {} already uses that port on this node; the service is"
              + " reachable through the other nodes",
          key,
          PortOwnerLookup.of(key.transport(), key.port()));
    }
  }

  private static boolean lacksAddress(Key key) {
    try {
      open(new Key(Transport.UDP, 0, key.address())).close();
      return false;
    } catch (IOException e) {
      return e instanceof BindException;
    }
  }

  private Closeable openForAllClients(Key key, boolean filtered) throws IOException {
    if (ipv6 != null && filtered) {
      try {
        return ipv6.open(key.transport(), key.port());
      } catch (IOException | UnsupportedOperationException e) {
        Closeable socket = open(key);
        LOG.warn("published port {} accepts only IPv4 clients: {}", key, e.getMessage());
        return socket;
      }
    }
    Closeable socket = open(key);
    if (ipv6 != null) {
      unfiltered.add(key);
    }
    return socket;
  }

  /** Binds IPv4 only, so that IPv6 clients get "connection refused" instead of hanging. */
  private static Closeable open(Key key) throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(key.address().map(Ipv4::toString).orElse("0.0.0.0"), key.port());
    return switch (key.transport()) {
      case TCP -> {
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET);
        bind(socket, () -> socket.bind(address, 1));
        yield socket;
      }
      case UDP -> {
        DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET);
        bind(socket, () -> socket.bind(address));
        yield socket;
      }
      case SCTP -> () -> {}; // Java has no such socket on every machine
    };
  }

  interface Binding {
    void bind() throws IOException;
  }

  static void bind(Closeable socket, Binding binding) throws IOException {
    try {
      binding.bind();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private void unbind(Key key) {
    unfiltered.remove(key);
    Optional.ofNullable(held.remove(key)).ifPresent(PortReserver::release);
  }

  static void release(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("cannot close a socket of a published port: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    closed = true;
    held.values().forEach(PortReserver::release);
    held.clear();
    if (ipv6 != null) {
      ipv6.close();
    }
  }
}
