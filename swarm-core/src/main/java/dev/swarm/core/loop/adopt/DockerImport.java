package dev.swarm.core.loop.adopt;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.network.allocator.BootstrapKeys;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SnapshotImage;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Converts the state of a Docker manager into the state from which a Swarm manager continues. */
public final class DockerImport {
  private static final String AWAITED = "has not reconnected since the swarm was adopted";

  private DockerImport() {}

  /** Returns Docker's objects as a cluster state, with all nodes and tasks as Docker left them. */
  public static Snapshot convert(DockerState docker) {
    return convert(docker, lastChange(docker), UnaryOperator.identity());
  }

  /**
   * Returns the state from which the new manager starts. Orchestration is {@link
   * Snapshot#holdsStill paused} until {@link #resume}. The manager takes over the node of Docker's
   * manager, whose tasks start again.
   *
   * @param docker a state for which {@link AdoptionCheck} found no blocker
   * @param certificate the new manager's certificate
   * @param hasEngine whether the new manager can run containers; if not, its node is drained
   */
  public static Snapshot begin(
      DockerState docker, Certificate certificate, boolean hasEngine, Instant now) {
    NodeId self = new NodeId(docker.nodeId());
    Meta last = lastChange(docker);
    Instant at = now.isAfter(last.updatedAt()) ? now : last.updatedAt();
    Meta created = Meta.NONE.touched(last.version() + 1, at.toEpochMilli());
    LocalTaskReplacer replacer =
        new LocalTaskReplacer(self, keepsTasks(docker, hasEngine), created);
    Snapshot imported = convert(docker, last, replacer::replaceIn);

    List<Change> changes = new ArrayList<>();
    Cluster cluster = imported.cluster().orElseThrow();
    changes.add(withOrchestrationPaused(BootstrapKeys.postponeRotation(cluster, at), true));
    for (Node node : imported.nodes().stream().sorted(Comparator.comparing(Node::id)).toList()) {
      changes.add(
          new Change.PutNode(
              node.id().equals(self)
                  ? awaited(asManager(node, certificate, hasEngine), at)
                  : asWorker(node.isDown() ? node : awaited(node, at))));
    }
    return imported.apply(created.version(), at, changes).snapshot();
  }

  /** Returns the nodes that should reconnect: all but the manager itself and Down nodes. */
  public static List<NodeId> awaited(DockerState docker) {
    return docker.nodes().stream()
        .filter(node -> !node.getId().equals(docker.nodeId()))
        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
        .map(node -> new NodeId(node.getId()))
        .toList();
  }

  /** Resumes orchestration. Changes nothing if it is not paused. */
  public static Decision<Snapshot> resume() {
    return (draft, context) -> Verdict.accept(resuming(draft), snapshot -> snapshot);
  }

  static List<Change> resuming(Snapshot snapshot) {
    return snapshot.cluster().filter(Cluster::holdsStill).stream()
        .map(cluster -> withOrchestrationPaused(cluster, false))
        .toList();
  }

  /** Whether the manager's own tasks start again on its node. */
  static boolean keepsTasks(DockerState docker, boolean hasEngine) {
    return hasEngine
        && docker.nodes().stream()
            .filter(node -> node.getId().equals(docker.nodeId()))
            .noneMatch(node -> node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN);
  }

  private static Snapshot convert(
      DockerState docker, Meta last, UnaryOperator<List<Task>> editSlot) {
    List<Network> networks = NetworkConverter.convert(docker);
    List<Service> services = ServiceConverter.convert(docker, networks);
    TaskConverter.Result tasks = new TaskConverter(docker, services).convert(editSlot);
    List<Change.Put<?>> objects = new ArrayList<>();
    networks.forEach(network -> objects.add(new Change.Put<>(StoredKinds.NETWORKS, network)));
    for (var secret : docker.secrets()) {
      objects.add(new Change.Put<>(StoredKinds.SECRETS, FromWire.secret(secret)));
    }
    for (var config : docker.configs()) {
      objects.add(new Change.Put<>(StoredKinds.CONFIGS, FromWire.config(config)));
    }
    return new SnapshotImage(
            last.version(),
            last.updatedAt(),
            Optional.of(cluster(docker.cluster())),
            docker.nodes().stream().map(DockerImport::node).toList(),
            services,
            tasks.tasks(),
            tasks.slots(),
            objects,
            List.of(),
            List.of(),
            NetworkConverter.removed(docker, networks),
            NetworkConverter.cursors(networks, services),
            List.of(),
            List.of())
        .toSnapshotWithVolumes();
  }

  /** Returns the highest object version and the latest update time. */
  private static Meta lastChange(DockerState docker) {
    List<Meta> all =
        Stream.of(
                Stream.of(docker.cluster().getMeta()),
                docker.nodes().stream().map(object -> object.getMeta()),
                docker.services().stream().map(object -> object.getMeta()),
                docker.tasks().stream().map(object -> object.getMeta()),
                docker.networks().stream().map(object -> object.getMeta()),
                docker.secrets().stream().map(object -> object.getMeta()),
                docker.configs().stream().map(object -> object.getMeta()))
            .flatMap(metas -> metas.map(FromWire::meta))
            .toList();
    long version = all.stream().mapToLong(Meta::version).reduce(docker.lastIndex(), Math::max);
    return Meta.NONE.touched(
        version, all.stream().mapToLong(Meta::updatedAtMillis).reduce(0, Math::max));
  }

  private static Cluster cluster(docker.swarmkit.v1.Cluster wire) {
    var object = wire.toBuilder().setFeatureLevel(FeatureLevel.known());
    if (wire.getSpec().hasCaConfig()) {
      // Docker keeps the CA of a finished rotation in the spec, where it requests a rotation.
      object.getSpecBuilder().getCaConfigBuilder().clearSigningCaCert().clearSigningCaKey();
      ByteString root = wire.getRootCa().getCaCert();
      for (var external :
          object.getSpecBuilder().getCaConfigBuilder().getExternalCasBuilderList()) {
        // Docker ignores whitespace when it selects the external CAs for a root certificate.
        if (withoutWhitespace(external.getCaCert()).equals(withoutWhitespace(root))) {
          external.setCaCert(root);
        }
      }
    }
    return FromWire.cluster(object.build());
  }

  private static String withoutWhitespace(ByteString pem) {
    return pem.toStringUtf8().replaceAll("\\s", "");
  }

  /** Docker does not record when a node went Down; its last update is the best estimate. */
  private static Node node(docker.swarmkit.v1.Node wire) {
    return FromWire.node(wire, Durations.toJava(wire.getMeta().getUpdatedAt()));
  }

  private static Node awaited(Node node, Instant at) {
    return node.withStatus(new Node.Status(Node.State.UNKNOWN, AWAITED, node.status().addr(), at));
  }

  private static Node asManager(Node node, Certificate certificate, boolean hasEngine) {
    NodeSpec.Builder spec = node.spec().toBuilder().setDesiredRole(NodeRole.MANAGER);
    if (!hasEngine) {
      spec.setAvailability(NodeSpec.Availability.DRAIN);
    }
    return node.withSpec(spec.build()).withRole(NodeRole.MANAGER).withCertificate(certificate);
  }

  /** Docker Engine cannot join this Raft group, so an unfinished promotion is cancelled. */
  private static Node asWorker(Node node) {
    return node.withRole(NodeRole.WORKER)
        .withSpec(node.spec().toBuilder().setDesiredRole(NodeRole.WORKER).build());
  }

  private static Change withOrchestrationPaused(Cluster cluster, boolean still) {
    return new Change.PutCluster(
        cluster.withObject(cluster.object().toBuilder().setHoldsStill(still).build()));
  }
}
