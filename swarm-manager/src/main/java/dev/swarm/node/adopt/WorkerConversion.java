package dev.swarm.node.adopt;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.manager.adopt.DockerDirectory;
import dev.swarm.manager.adopt.DockerDirectoryException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.AddressDefaults;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.lifecycle.address.LocalAddress;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Takes over the identity of a Docker Engine worker: its key, certificate, addresses and known
 * managers. The managers see the same node reconnect, so they need no support for this.
 */
final class WorkerConversion {
  private final AdoptionContext context;
  private final boolean runsContainers;

  WorkerConversion(AdoptionContext context, boolean runsContainers) {
    this.context = context;
    this.runsContainers = runsContainers;
  }

  /** Reads and validates a worker's directory. Changes nothing. */
  PreparedAdoption prepare(DockerDirectory docker) {
    NodeIdentity identity = identity(docker);
    try {
      List<LocalNodeStatus.Peer> managers = managers(docker);
      if (managers.isEmpty()) {
        throw invalid(
            docker,
            "its state.json lists no manager; start Docker Engine, wait until the node is Ready,"
                + " and try again");
      }
      return new PreparedWorker(
          context.lifecycle(), identity, addresses(docker.settings(), managers), obstacles());
    } catch (IllegalArgumentException e) {
      throw invalid(docker, "it contains an invalid address: " + Reason.of(e));
    }
  }

  /**
   * The node's tasks restart here without the scheduler, which would check the node's support. Only
   * the managers know those tasks and the other nodes, so this assumes overlays and Docker peers.
   */
  private List<String> obstacles() {
    if (!runsContainers) {
      return List.of(
          "this daemon has no container engine, so the worker's tasks could not restart: start the"
              + " daemon with --engine set to Docker's socket");
    }
    return context.engine().overlayLimitation(true).stream()
        .map(limitation ->
            ("the worker's tasks may use overlay networks, but %s: change the daemon's options,"
                    + " at least until the worker is converted")
                .formatted(limitation))
        .toList();
  }

  private NodeIdentity identity(DockerDirectory docker) {
    try {
      NodeIdentity identity = docker.workerIdentity();
      identity.requireValidAt(context.clock().now());
      return identity;
    } catch (DockerDirectoryException e) {
      throw DockerSource.translate(e);
    } catch (CredentialException e) {
      throw invalid(
          docker, Reason.of(e) + "; remove the node from the swarm and use 'swarm join' instead");
    }
  }

  /** A manager that was just demoted may still list itself. */
  private static List<LocalNodeStatus.Peer> managers(DockerDirectory docker) {
    return docker.knownManagers().stream()
        .filter(manager -> !manager.nodeId().equals(docker.identity().nodeId()))
        .map(manager ->
            new LocalNodeStatus.Peer(
                manager.nodeId(), HostPort.manager(manager.address()).toString()))
        .toList();
  }

  private NodeDirectory.State addresses(
      DockerDirectory.Settings docker, List<LocalNodeStatus.Peer> managers) {
    AddressDefaults defaults = context.lifecycle().defaults();
    String listen = AddressDefaults.listenOr(docker.listenAddr(), defaults.listen());
    String advertise = advertise(docker, NodeAddresses.listen(listen), managers.getFirst());
    return AddressDefaults.adopted(defaults.resolve(listen, advertise, docker.dataPathAddr()))
        .withManagers(managers);
  }

  /** Returns the address that Docker Engine advertised, which it stores only if the user set it. */
  private static String advertise(
      DockerDirectory.Settings docker, InetSocketAddress listen, LocalNodeStatus.Peer manager) {
    if (!docker.advertiseAddr().isEmpty()) {
      HostPort advertised = HostPort.manager(docker.advertiseAddr());
      // The default port follows this daemon's listen address.
      int port = advertised.port() == HostPort.SWARM_PORT ? listen.getPort() : advertised.port();
      return new HostPort(advertised.host(), port).toString();
    }
    if (!docker.localAddr().isEmpty()) {
      return new HostPort(docker.localAddr(), listen.getPort()).toString();
    }
    return listen.getAddress().isAnyLocalAddress()
        ? LocalAddress.towards(HostPort.manager(manager.addr()), listen.getPort())
        : HostPort.of(listen).toString();
  }

  private static InvalidRequestException invalid(DockerDirectory docker, String cause) {
    return new InvalidRequestException(
        "cannot adopt the worker in %s: %s".formatted(docker.path(), cause));
  }

  private record PreparedWorker(
      NodeLifecycle lifecycle,
      NodeIdentity identity,
      NodeDirectory.State addresses,
      List<String> obstacles)
      implements PreparedAdoption {
    @Override
    public String address() {
      return addresses.advertise();
    }

    @Override
    public List<String> awaited() {
      return List.of();
    }

    /**
     * Does not wait for the registration, which needs the engine that the user has yet to start.
     */
    @Override
    public void start(Runnable committed) {
      lifecycle.adoptWorker(identity, addresses);
      committed.run();
    }
  }
}
