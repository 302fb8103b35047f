package dev.swarm.node.adopt;

import dev.swarm.core.loop.adopt.AdoptionCheck;
import dev.swarm.core.loop.adopt.AdoptionFacts;
import dev.swarm.core.loop.adopt.AdoptionReport;
import dev.swarm.core.loop.adopt.DockerImport;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ca.ManagerCredentials;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.lifecycle.AddressDefaults;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import dev.swarm.worker.network.Places;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes this node the successor of Docker's last manager, with its node ID and addresses. */
final class ManagerTakeover implements PreparedAdoption {
  private final AdoptionContext context;
  private final ManagerStarter starter;
  private final DockerState docker;
  private final AdoptionFacts facts;
  private final AdoptionReport report;
  private final ManagerAddresses addresses;

  /** Empty if the swarm uses an unsupported feature. */
  private final Optional<Imported> imported;

  private record Imported(NodeIdentity identity, Snapshot state) {}

  /** Reads and converts Docker's state in memory. */
  ManagerTakeover(
      AdoptionContext context,
      ManagerStarter starter,
      DockerSource source,
      String unlockKey,
      AdoptionFacts facts) {
    this.context = context;
    this.starter = starter;
    this.facts = facts;
    docker = source.readState(unlockKey);
    addresses =
        ManagerAddresses.of(
            docker.ownAddress(),
            source.directory().settings(),
            DockerImport.awaited(docker).isEmpty(),
            machine(context, docker));
    report =
        AdoptionCheck.report(
            docker, facts, addresses.advertise().toString(), context.clock().now());
    imported = report.isSupported() ? Optional.of(convert()) : Optional.empty();
  }

  private static ManagerAddresses.Machine machine(AdoptionContext context, DockerState docker) {
    return new ManagerAddresses.Machine(
        docker.nodes().stream()
            .filter(node -> node.getId().equals(docker.nodeId()))
            .anyMatch(node -> node.getDescription().getHostname().equals(NodeAddresses.hostname())),
        ManagerAddresses::isLocal,
        () ->
            HostPort.manager(context.lifecycle().defaults().resolve("", "", "").advertise())
                .host());
  }

  private Imported convert() {
    Instant now = context.clock().now();
    try {
      ManagerCredentials credentials =
          ManagerCredentials.issue(
              docker.cluster().getId(),
              docker.cluster(),
              new NodeId(docker.nodeId()),
              context.random(),
              now);
      return new Imported(
          credentials.identity(),
          DockerImport.begin(docker, credentials.node().certificate(), facts.hasEngine(), now));
    } catch (CredentialException e) {
      throw new InvalidRequestException(
          "cannot adopt the swarm: its root CA cannot issue a certificate for this manager: "
              + e.getMessage(),
          e);
    }
  }

  @Override
  public String address() {
    return addresses.advertise().toString();
  }

  @Override
  public List<String> awaited() {
    return DockerImport.awaited(docker).stream().map(NodeId::value).toList();
  }

  @Override
  public List<String> obstacles() {
    // Docker's manager, or its successor, holds the port for as long as it runs.
    boolean portInUse = facts.dockerRunning() || context.manager().get().isPresent();
    Optional<String> address =
        addresses.obstacle().or(() -> portInUse ? Optional.empty() : addresses.unbindable());
    return Stream.concat(address.stream(), overlayObstacle().stream()).toList();
  }

  /** This node's tasks restart here without the scheduler, which would check the node's support. */
  private Optional<String> overlayObstacle() {
    return context
        .engine()
        .overlayLimitation(docker.nodes().size() > 1)
        .filter(_ -> docker.tasks().stream().anyMatch(this::isLocalOverlayTask))
        .map(limitation ->
            "this node's tasks use overlay networks, but %s: change the daemon's options, or drain this node first"
                .formatted(limitation));
  }

  private boolean isLocalOverlayTask(Task task) {
    return task.getNodeId().equals(docker.nodeId())
        && task.getSpec().hasContainer()
        && task.getDesiredStateValue() < TaskState.SHUTDOWN_VALUE
        && task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE
        && !Places.of(task).isEmpty();
  }

  @Override
  public Optional<AdoptionReport> report() {
    return Optional.of(report);
  }

  @Override
  public void start(Runnable committed) {
    starter.start(
        imported.orElseThrow().identity(),
        AddressDefaults.adopted(addresses.state()),
        imported.orElseThrow().state(),
        () -> context.checkpoint().accept("certificate"),
        committed);
  }
}
