package dev.swarm.worker.driver.docker;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.host.NodeThreads;
import dev.swarm.worker.network.NamespaceSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to TCP ports from a container's network namespace, so the image needs no tool. */
final class ContainerPortProbe {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerPortProbe.class);
  private static final int TIMEOUT_MILLIS = 500;

  /** Other runtimes, such as gVisor and Kata, have a network stack of their own. */
  private static final Set<String> ON_HOST_KERNEL =
      Set.of("", "runc", "crun", "oci", "nvidia", "sysbox-runc", "io.containerd.runc.v2");

  private ContainerPortProbe() {}

  /**
   * Returns the ports that accept connections on one of the addresses. Empty if the daemon cannot
   * enter the container's namespace, as without root privileges. Blocks.
   */
  static Optional<Set<Integer>> accepted(
      InspectedContainer container, List<Ipv4> addresses, Set<Integer> ports) {
    Optional<Path> namespace = container.process().map(ContainerProcess::networkNamespace);
    String runtime = container.inspected().at("/HostConfig/Runtime").asText();
    if (namespace.isEmpty() || !ON_HOST_KERNEL.contains(runtime)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          NodeThreads.callOnPlatform(() -> accepted(namespace.get(), addresses, ports)));
    } catch (UncheckedIOException e) {
      LOG.debug("cannot probe the ports of container {}: {}", container.id(), e.getMessage());
      return Optional.empty();
    }
  }

  private static Set<Integer> accepted(Path namespace, List<Ipv4> addresses, Set<Integer> ports) {
    Set<Integer> open = new HashSet<>();
    for (Ipv4 address : addresses) {
      for (int port : ports.stream().filter(port -> !open.contains(port)).toList()) {
        try (SocketChannel channel = socketIn(namespace)) {
          InetSocketAddress target = new InetSocketAddress(address.toInetAddress(), port);
          channel.socket().connect(target, TIMEOUT_MILLIS);
          // A connection to a closed port can get that port as its source, and reach itself.
          if (!target.equals(channel.getLocalAddress())) {
            open.add(port);
          }
        } catch (SocketTimeoutException | NoRouteToHostException unreachable) {
          break;
        } catch (IOException refused) {
          LOG.trace("no connection to {}:{}: {}", address, port, refused.getMessage());
        }
      }
    }
    return open;
  }

  private static SocketChannel socketIn(Path namespace) {
    try {
      return NamespaceSockets.in(namespace, () -> SocketChannel.open(StandardProtocolFamily.INET));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
