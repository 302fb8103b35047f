package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.ForwardedPort;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.network.NamespaceSockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects to a port from inside a container's network namespace. The connection therefore reaches
 * what a command in the container would reach, and needs no program in the image. Blocks.
 */
final class ContainerPorts {
  private static final int CONNECT_MILLIS = 5_000;
  private static final String REQUIREMENT =
      "the node's daemon must run as root, on the same host and in the same PID namespace as the"
          + " engine";

  private ContainerPorts() {}

  /** {@code networkHolder} is the container itself, or the owner whose network a sidecar joins. */
  static TaskCommand connect(
      InspectedContainer container, InspectedContainer networkHolder, ForwardedPort forward) {
    ContainerProcess process =
        container
            .process()
            .orElseThrow(
                () -> new EngineException("cannot find the container's process: " + REQUIREMENT));
    if (forward.getCheckOnly()) {
      close(openSocket(process));
      return new DetachedCommand();
    }
    List<String> failures = new ArrayList<>();
    for (InetAddress address : addresses(networkHolder)) {
      SocketChannel socket = openSocket(process);
      try {
        socket.socket().connect(new InetSocketAddress(address, forward.getPort()), CONNECT_MILLIS);
        return new PortConnection(socket, process::isAlive);
      } catch (IOException | UnsupportedAddressTypeException e) {
        close(socket);
        failures.add(Reason.of(e));
      }
    }
    throw new EngineException(
        "no server in the task accepts connections on that port (" + failures.getFirst() + ")");
  }

  /** Returns loopback first. Some servers listen only on the address of their host name. */
  private static List<InetAddress> addresses(InspectedContainer container) {
    List<String> literals = new ArrayList<>(List.of("127.0.0.1", "::1"));
    for (JsonNode network : container.inspected().at("/NetworkSettings/Networks")) {
      literals.add(network.path("IPAddress").asText());
      literals.add(network.path("GlobalIPv6Address").asText());
    }
    return literals.stream().filter(text -> !text.isEmpty()).map(InetAddress::ofLiteral).toList();
  }

  private static SocketChannel openSocket(ContainerProcess process) {
    SocketChannel socket =
        NodeThreads.callOnPlatform(() -> {
          try {
            return NamespaceSockets.in(process.networkNamespace(), SocketChannel::open);
          } catch (IOException e) {
            throw new EngineException(
                process.isAlive() ? Reason.of(e) + ": " + REQUIREMENT : "the task stopped", e);
          }
        });
    // Otherwise its PID may have belonged to another process, in another namespace.
    if (!process.isAlive()) {
      close(socket);
      throw new EngineException("the task stopped");
    }
    return socket;
  }

  private static void close(SocketChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new EngineException("cannot close a socket: " + Reason.of(e), e);
    }
  }
}
