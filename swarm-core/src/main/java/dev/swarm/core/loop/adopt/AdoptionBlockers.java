package dev.swarm.core.loop.adopt;

import com.google.protobuf.Message;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.task.Runtimes;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.allocator.BootstrapKeys;
import dev.swarm.core.network.allocator.VirtualIps;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the features of a Docker swarm that prevent its adoption. */
final class AdoptionBlockers {
  /** A larger object could not be updated, because it might not fit into a Raft entry. */
  private static final int OBJECT_BYTES_MAX = 1536 << 10;

  private static final String SWARM = "the swarm";
  private static final String ROTATE_CA =
      "Run 'docker swarm ca --rotate', which creates a new root CA and new join tokens.";

  private final Snapshot state;
  private final List<Finding> found = new ArrayList<>();

  private AdoptionBlockers(Snapshot state) {
    this.state = state;
  }

  /**
   * Returns the blockers.
   *
   * @param state {@code docker}, converted
   */
  static List<Finding> find(DockerState docker, Snapshot state, Instant now) {
    AdoptionBlockers blockers = new AdoptionBlockers(state);
    blockers.cluster(docker.cluster(), now);
    docker
        .nodes()
        .forEach(
            node -> blockers.size("node " + node.getDescription().getHostname(), node.getSpec()));
    docker.services().forEach(blockers::service);
    state.networks().stream().sorted(Comparator.comparing(Network::id)).forEach(blockers::network);
    docker.secrets().forEach(blockers::secret);
    docker
        .configs()
        .forEach(
            config -> blockers.size(subject("config", config.getSpec().getAnnotations()), config));
    blockers.otherObjects(docker);
    return blockers.found;
  }

  private void add(String code, String subject, String message, String remedy) {
    found.add(new Finding(code, subject, message, remedy));
  }

  private static String subject(String kind, Annotations annotations) {
    return kind + " " + annotations.getName();
  }

  private void cluster(Cluster cluster, Instant now) {
    if (cluster.getFips()) {
      add("fips", SWARM, "it requires FIPS mode", "Move the services to a new swarm instead.");
    } else if (cluster.getRootCa().hasRootRotation()) {
      add(
          "root-rotation",
          SWARM,
          "a root CA rotation is in progress",
          "Wait until 'docker info' no longer shows the rotation. It finishes only after every node"
              + " has a new certificate, so start or remove Down nodes.");
    } else if (cluster.getRootCa().getCaKey().isEmpty()) {
      add(
          "external-ca",
          SWARM,
          "it uses an external CA, so the root CA key for the new manager's certificate is missing",
          ROTATE_CA);
    } else {
      rootCa(cluster.getRootCa(), now);
    }
    if (cluster.getNetworkBootstrapKeysCount() > 0 && !BootstrapKeys.isComplete(cluster)) {
      add(
          "network-keys",
          SWARM,
          "it does not have three gossip keys and three IPsec keys",
          "Move the services to a new swarm instead.");
    }
    size(SWARM, cluster);
  }

  private void rootCa(RootCA root, Instant now) {
    try {
      CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray())
          .root()
          .requireValidAt(now);
      JoinToken.parse(root.getJoinTokens().getWorker());
      JoinToken.parse(root.getJoinTokens().getManager());
    } catch (CredentialException e) {
      add(
          "root-ca",
          SWARM,
          "its root CA or a join token is unusable: " + e.getMessage(),
          ROTATE_CA);
    }
  }

  private void service(docker.swarmkit.v1.Service wire) {
    Service service = state.services().get(new ServiceId(wire.getId()));
    if (service == null) {
      return;
    }
    String subject = "service " + service.name();
    String remove = "remove it with 'docker service rm " + ShellWords.service(service) + "'.";
    TaskSpec task = wire.getSpec().getTask();
    if (Runtimes.name(task).equals("plugin")) {
      add(
          "plugin-service",
          subject,
          "plugin services are not supported",
          "Install the plugin on each node instead, and " + remove);
    }
    if (task.getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getType() == Mount.Type.CLUSTER)) {
      add(
          "cluster-volume",
          subject,
          "it mounts a cluster volume (CSI), which cannot be adopted",
          "Use a volume plugin or an NFS volume instead, or " + remove);
    }
    if (task.getResources().getReservations().getGenericList().stream()
        .anyMatch(GenericResource::hasNamedResourceSpec)) {
      add(
          "named-generic-resource",
          subject,
          "it reserves a generic resource by name, which is not supported",
          "Reserve a number of the resource instead, or " + remove);
    }
    SpecNormalizer.constraintProblem(task)
        .ifPresent(problem ->
            add(
                "invalid-constraint",
                subject,
                problem,
                "Remove the constraint with 'docker service update --constraint-rm', or "
                    + remove));
    if (VirtualIps.missing(state, service.spec(), service.endpoint()).isPresent()
        || service.endpoint().getPortsList().stream().anyMatch(ServiceConverter::lacksNumber)) {
      add(
          "unallocated-service",
          subject,
          "Docker has not allocated its virtual IPs or published ports",
          "If the service is new, check again. Otherwise free addresses on its networks, or "
              + remove);
    }
    if (wire.getSpec().getSerializedSize() > ServiceControl.SPEC_BYTES_MAX) {
      add(
          "too-large",
          subject,
          "its spec is larger than %d KiB".formatted(ServiceControl.SPEC_BYTES_MAX >> 10),
          "Move large values into configs, or " + remove);
    } else {
      size(subject, wire);
    }
  }

  private void network(Network network) {
    if (network.isPredefined()) {
      return;
    }
    String subject = "network " + network.name();
    String remove =
        "remove it with 'docker network rm %s'."
            .formatted(ShellWords.object(network.name(), network.id()));
    var object = network.object();
    String ipam = object.getIpam().getDriver().getName();
    // Docker's managers allocate nothing for a node-local network, whatever its drivers.
    boolean allocated = network.spansNodes() || object.getIpam().getConfigsCount() > 0;
    if (!object.hasDriverState()) {
      add(
          "unallocated-network",
          subject,
          "Docker has not allocated it, usually because its subnet is in use or is an IPv6 subnet",
          "If the network is new, check again. Otherwise " + remove);
    } else if (allocated && !network.spansNodes()) {
      add(
          "network-driver",
          subject,
          "its driver '%s' is not supported".formatted(object.getDriverState().getName()),
          "Move its services to an overlay network, and " + remove);
    } else if (allocated && !ipam.isEmpty() && !ipam.equals("default")) {
      add(
          "ipam-driver",
          subject,
          "its IPAM driver '%s' is not supported".formatted(ipam),
          "Move its services to a network with the default IPAM driver, and " + remove);
    }
    size(subject, object);
  }

  private void secret(Secret secret) {
    size(subject("secret", secret.getSpec().getAnnotations()), secret);
  }

  private void otherObjects(DockerState docker) {
    for (var volume : docker.volumes()) {
      Annotations annotations = volume.getSpec().getAnnotations();
      add(
          "cluster-volume",
          subject("volume", annotations),
          "cluster volumes (CSI) cannot be adopted",
          "Copy its data to another kind of volume, and remove it with 'docker volume rm %s'."
              .formatted(ShellWords.object(annotations.getName(), volume.getId())));
    }
    if (!docker.extensions().isEmpty() || !docker.resources().isEmpty()) {
      add(
          "custom-resources",
          SWARM,
          "it stores SwarmKit extensions or resources, which are not supported",
          "Remove them with the program that created them.");
    }
  }

  /** Checks that an object is small enough to store. */
  private void size(String subject, Message object) {
    if (object.getSerializedSize() > OBJECT_BYTES_MAX) {
      add(
          "too-large",
          subject,
          "it is larger than %d KiB".formatted(OBJECT_BYTES_MAX >> 10),
          "Make it smaller, or remove it.");
    }
  }
}
