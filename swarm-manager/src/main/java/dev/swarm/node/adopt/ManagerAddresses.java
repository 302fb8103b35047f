package dev.swarm.node.adopt;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Reason;
import dev.swarm.manager.adopt.docker.DockerDirectory;
import dev.swarm.worker.address.NodeAddresses;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.identity.NodeDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;

/**
 * The addresses of Docker's last manager, which its successor must keep: the workers know no other.
 *
 * @param advertise the manager's address in the Raft group, which the workers were given
 */
record ManagerAddresses(HostPort advertise, DockerDirectory.Settings settings) {
  static ManagerAddresses of(String advertise, DockerDirectory.Settings settings) {
    try {
      return new ManagerAddresses(HostPort.exact(advertise), settings);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(
          "cannot adopt the swarm: its manager's address '%s' is invalid"
              .formatted(HostPort.excerpt(advertise)),
          e);
    }
  }

  NodeDirectory.State state() {
    return new NodeDirectory.State(
        listen(),
        advertise.toString(),
        settings.dataPathAddr().isEmpty() ? advertise.host() : settings.dataPathAddr(),
        List.of());
  }

  private String listen() {
    return settings.listenAddr().isEmpty()
        ? new HostPort(HostPort.SWARM_DEFAULT.host(), advertise.port()).toString()
        : settings.listenAddr();
  }

  /**
   * Returns an error if the advertised address does not lead to this machine.
   *
   * @param sameHostname whether this machine has the hostname that Docker's manager had
   */
  Optional<String> foreign(boolean sameHostname) {
    if (isLocal(advertise.host()) || isBehindNat(sameHostname)) {
      return Optional.empty();
    }
    return Optional.of(
        ("the workers know their manager only at %s, which is not an address of this machine: run"
                + " the adoption on that manager, or move its address to this machine")
            .formatted(advertise));
  }

  /**
   * Whether Docker advertised an address that the machine did not have. Docker records the
   * machine's own address only on the node that initialized the swarm.
   */
  private boolean isBehindNat(boolean sameHostname) {
    return settings.localAddr().isEmpty()
        ? sameHostname && !settings.advertiseAddr().isEmpty()
        : isLocal(settings.localAddr());
  }

  private static boolean isLocal(String host) {
    try {
      InetAddress address = InetAddress.ofLiteral(host);
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IllegalArgumentException | SocketException e) {
      return false;
    }
  }

  /** Returns an error if a manager could not listen where Docker's did. */
  Optional<String> unbindable() {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(NodeAddresses.listen(listen()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          ("this node cannot listen on %s, where the workers expect their manager (%s): stop the"
                  + " program that uses the port")
              .formatted(listen(), Reason.of(e)));
    }
  }
}
