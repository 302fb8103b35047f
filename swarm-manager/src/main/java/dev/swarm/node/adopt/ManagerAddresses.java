package dev.swarm.node.adopt;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.manager.adopt.DockerDirectory.Settings;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The addresses of the manager that succeeds Docker's last one. They are those that Docker would
 * use now, unless this machine has lost them and no other node depends on them.
 *
 * @param obstacle why the manager cannot run on this machine, and the remedy
 */
record ManagerAddresses(
    HostPort advertise, HostPort listen, String dataPath, Optional<String> obstacle) {
  /**
   * The machine that runs the adoption.
   *
   * @param sameHostname whether it has the hostname that Docker's manager had
   * @param addresses accepts the machine's IP addresses
   * @param preferred the IP address that {@code swarm init} would advertise; throws {@link
   *     InvalidRequestException} if there is no obvious one
   */
  record Machine(boolean sameHostname, Predicate<String> addresses, Supplier<String> preferred) {
    boolean has(String host) {
      return addresses.test(host);
    }
  }

  /**
   * Chooses the addresses.
   *
   * @param raftAddress the manager's address in the Raft group, which Docker sends to the other
   *     nodes and does not update, even for {@code --force-new-cluster}
   * @param alone whether no other node is expected to reconnect
   */
  static ManagerAddresses of(String raftAddress, Settings docker, boolean alone, Machine machine) {
    HostPort known = parse(raftAddress, HostPort::exact);
    HostPort advertise =
        docker.advertiseAddr().isEmpty() ? known : parse(docker.advertiseAddr(), HostPort::manager);
    HostPort listen =
        docker.listenAddr().isEmpty()
            ? new HostPort(HostPort.SWARM_DEFAULT.host(), advertise.port())
            : parse(docker.listenAddr(), text -> HostPort.parse(text, HostPort.SWARM_PORT));
    String dataPath = docker.dataPathAddr().isEmpty() ? advertise.host() : docker.dataPathAddr();
    var kept = new ManagerAddresses(advertise, listen, dataPath, Optional.empty());
    if (!machine.has(advertise.host()) && !isBehindNat(docker, machine)) {
      return alone
          ? kept.moved(docker, machine)
          : kept.refused(
              "the workers know their manager only at %s, which is not an address of this machine: run the adoption on that manager, or move its address to this machine"
                  .formatted(known));
    }
    if (alone || known.equals(advertise) || kept.acceptsAt(known, machine)) {
      return kept;
    }
    return kept.refused(
        "Docker now advertises %s, but the other nodes know their manager only at %s: make that address lead to this machine and run 'docker swarm init --force-new-cluster --advertise-addr %2$s', or remove the other nodes and join them again after the adoption"
            .formatted(advertise, known));
  }

  private static HostPort parse(String address, Function<String, HostPort> parser) {
    try {
      return parser.apply(address);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(
          "cannot adopt the swarm: its manager's address '%s' is invalid"
              .formatted(HostPort.excerpt(address)),
          e);
    }
  }

  /**
   * Whether Docker advertised an address that the machine did not have. Docker records the
   * machine's own address only on the node that initialized the swarm.
   */
  private static boolean isBehindNat(Settings docker, Machine machine) {
    return docker.localAddr().isEmpty()
        ? machine.sameHostname()
            && !docker.advertiseAddr().isEmpty()
            && !docker.advertiseAddr().equals(docker.listenAddr())
        : machine.has(docker.localAddr());
  }

  private boolean acceptsAt(HostPort address, Machine machine) {
    return machine.has(address.host())
        && address.port() == listen.port()
        && (listensOnAll() || address.equals(listen));
  }

  private boolean listensOnAll() {
    return listen.host().isEmpty()
        || Subnet.address(listen.host()).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /** Replaces the addresses that the machine has lost. A public address behind NAT stays. */
  private ManagerAddresses moved(Settings docker, Machine machine) {
    String lost = docker.localAddr().isEmpty() ? advertise.host() : docker.localAddr();
    try {
      HostPort moved =
          advertise.host().equals(lost)
              ? new HostPort(machine.preferred().get(), advertise.port())
              : advertise;
      return new ManagerAddresses(
          moved,
          listensOnAll() || machine.has(listen.host())
              ? listen
              : new HostPort(machine.preferred().get(), listen.port()),
          machine.has(dataPath) ? dataPath : moved.host(),
          Optional.empty());
    } catch (InvalidRequestException ambiguous) {
      return refused(
          "this machine no longer has Docker's address %s, and Swarm cannot choose a new one: start the Swarm daemon with --swarm-default-advertise-addr"
              .formatted(lost));
    }
  }

  private ManagerAddresses refused(String reason) {
    return new ManagerAddresses(advertise, listen, dataPath, Optional.of(reason));
  }

  NodeDirectory.State state() {
    return new NodeDirectory.State(listen.toString(), advertise.toString(), dataPath, List.of());
  }

  static boolean isLocal(String host) {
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
      socket.bind(NodeAddresses.listen(listen.toString()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          ("this node cannot listen on %s, as Docker's manager did (%s): stop the"
                  + " program that uses the port")
              .formatted(listen, Reason.of(e)));
    }
  }
}
