package dev.swarm.cli.sim;

import dev.swarm.core.control.cluster.ClusterControl;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.OrchestrationConfig;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import docker.swarmkit.v1.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates users who send random requests to the cluster, and checks that acknowledged service
 * changes are never lost.
 */
final class RandomWorkload {
  private static final int SERVICES_MAX = 6;

  private final Simulation simulation;
  private final SimRandom simRandom;
  private final RandomSpecGenerator randomSpecGenerator;
  private final List<TrackedService> services = new ArrayList<>();
  private final List<ServiceSpec> removed = new ArrayList<>();
  private boolean initialized;
  private int phase; // numbers the request phases; pending requests of an older phase are skipped

  /** A user's view of one service. Only one request per service is in flight at a time. */
  private static final class TrackedService {
    private final Set<ServiceSpec> possible = new HashSet<>();
    private final Set<ServiceSpec> ever = new HashSet<>();
    private ServiceId id = ServiceId.NONE;
    private boolean busy;
    private boolean mayBeGone;
    private boolean gone;
  }

  RandomWorkload(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
    randomSpecGenerator = new RandomSpecGenerator(simRandom.split());
  }

  private Optional<SimManager.Process> leader() {
    List<SimManager.Process> leading =
        simulation.managers().stream()
            .flatMap(manager -> manager.process().stream())
            .filter(SimManager.Process::leads)
            .toList();
    return leading.isEmpty() ? Optional.empty() : Optional.of(simRandom.of(leading));
  }

  private <R> void submit(
      SimManager.Process leader,
      Decision<R> decision,
      Consumer<R> acknowledged,
      Consumer<Optional<Rejection>> otherwise) {
    boolean[] answered = new boolean[1];
    Runnable dies =
        () -> {
          if (!answered[0]) {
            answered[0] = true;
            otherwise.accept(Optional.empty());
          }
        };
    leader.atDeath(dies);
    leader
        .control()
        .submit(decision)
        .whenComplete(
            (reply, error) -> {
              if (answered[0]) {
                return;
              }
              answered[0] = true;
              leader.forgetAtDeath(dies);
              if (error == null) {
                acknowledged.accept(reply);
              } else {
                otherwise.accept(rejectionOf(error));
              }
            });
  }

  /** Returns the rejection, or empty if the request's outcome is unknown. */
  private Optional<Rejection> rejectionOf(@Nullable Throwable error) {
    if (error instanceof RejectedException rejected) {
      return switch (rejected.rejection().kind()) {
        case INVALID, UNIMPLEMENTED, PERMISSION_DENIED -> {
          simulation.reportException(rejected);
          yield Optional.empty();
        }
        case UNAVAILABLE -> Optional.empty();
        case NOT_FOUND, ALREADY_EXISTS, STALE, FAILED_PRECONDITION ->
            Optional.of(rejected.rejection());
      };
    }
    if (error instanceof Decision.FaultException && simulation.injectsExceptions()) {
      return Optional.empty();
    }
    simulation.reportException(error == null ? new AssertionError("no error") : error);
    return Optional.empty();
  }

  void initCluster() {
    if (initialized) {
      return;
    }
    leader()
        .ifPresent(
            leader -> submit(leader, this::decideInit, done -> initialized = true, refused -> {}));
    simulation.time().after(Duration.ofMillis(300), this::initCluster);
  }

  private Verdict<Boolean> decideInit(Snapshot draft, Decision.Context context) {
    if (draft.cluster().isPresent()) {
      return Verdict.accept(List.of(), snapshot -> true);
    }
    List<Change> changes = new ArrayList<>();
    ClusterSpec spec =
        ClusterSpec.newBuilder()
            .setOrchestration(
                OrchestrationConfig.newBuilder()
                    .setTaskHistoryRetentionLimit(simRandom.of(List.of(0, 1, 2, 5))))
            .build();
    if (simulation.statefulSpecs().isPresent()) {
      spec = spec.toBuilder().setAnnotations(StatefulSpecGenerator.SWARM_LABELS).build();
    }
    changes.add(
        new Change.PutCluster(
            new Cluster(
                "cluster",
                Meta.NONE,
                docker.swarmkit.v1.Cluster.newBuilder()
                    .setSpec(spec)
                    .setRootCa(FakeCertificateAuthority.first())
                    .setFeatureLevel(simulation.hasNewestFeatures() ? FeatureLevel.known() : 0)
                    .build())));
    for (SimWorkerHost host : simulation.hosts()) {
      changes.add(
          new Change.PutNode(
              new Node(
                  host.nodeId(),
                  Meta.NONE,
                  NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED).build(),
                  NodeDescription.getDefaultInstance(),
                  Node.Status.NEW,
                  FakeCertificateAuthority.issued(FakeCertificateAuthority.first()),
                  NodeRole.WORKER)));
    }
    if (simulation.networks().isPresent()) {
      changes.addAll(NetworkSpecGenerator.networks(draft));
    }
    if (simulation.faults().rolesChange()) {
      simulation.managers().forEach(manager -> changes.add(new Change.PutNode(node(manager))));
    }
    return Verdict.accept(changes, snapshot -> true);
  }

  /** Returns a drained node for a manager, because simulated managers have no agent. */
  private static Node node(SimManager manager) {
    return new Node(
        manager.nodeId(),
        Meta.NONE,
        NodeSpec.newBuilder()
            .setMembership(NodeSpec.Membership.ACCEPTED)
            .setAvailability(NodeSpec.Availability.DRAIN)
            .setDesiredRole(NodeRole.MANAGER)
            .build(),
        NodeDescription.getDefaultInstance(),
        Node.Status.NEW,
        Certificate.getDefaultInstance(),
        NodeRole.MANAGER);
  }

  /** Sends a request to the leader, if there is one, and ignores the outcome. */
  void request(Decision<?> decision) {
    leader()
        .filter(_ -> initialized)
        .ifPresent(leader -> submit(leader, decision, _ -> {}, _ -> {}));
  }

  void activate(NodeId id) {
    leader()
        .ifPresent(
            leader ->
                leader
                    .control()
                    .snapshot()
                    .nodes()
                    .find(id)
                    .ifPresent(node -> activate(leader, node)));
  }

  private void activate(SimManager.Process leader, Node node) {
    update(
        leader,
        node,
        node.spec().toBuilder().setAvailability(NodeSpec.Availability.ACTIVE).build());
  }

  void requestRole(NodeId id, NodeRole role) {
    Optional<SimManager.Process> leader = leader();
    Optional<Node> node = leader.flatMap(one -> one.control().snapshot().nodes().find(id));
    if (node.isPresent() && node.get().spec().getDesiredRole() != role) {
      simulation.note("wants " + id + " to be a " + role);
      update(
          leader.get(),
          node.get(),
          node.get().spec().toBuilder().setDesiredRole(role).build(),
          simulation.raft().asVoters());
    }
  }

  void replace(SimWorkerHost lost) {
    replace(lost, new NodeId(simulation.ids().next()));
  }

  private void replace(SimWorkerHost lost, NodeId joining) {
    Optional<SimManager.Process> leader = leader();
    Snapshot now = leader.map(one -> one.control().snapshot()).orElse(Snapshot.EMPTY);
    if (leader.isPresent() && now.cluster().isPresent()) {
      RootCA root = now.cluster().get().object().getRootCa();
      if (now.nodes().contains(lost.nodeId())) {
        String old = lost.nodeId().value();
        RemoveNodeRequest removal =
            RemoveNodeRequest.newBuilder().setNodeId(old).setForce(true).build();
        submit(leader.get(), NodeControl.remove(removal), reply -> {}, refused -> {});
      } else if (now.nodes().contains(joining)) {
        simulation.note(joining + " joins as " + lost);
        lost.begin(joining, root);
        return;
      } else {
        Decision<NodeId> joins =
            NodeAdmission.join(
                joining,
                NodeRole.WORKER,
                NodeSpec.Availability.ACTIVE,
                FakeCertificateAuthority.issued(root));
        Decision<NodeId> once =
            (draft, context) ->
                draft.nodes().contains(joining)
                    ? Verdict.accept(List.of(), snapshot -> joining)
                    : joins.decide(draft, context);
        submit(leader.get(), once, reply -> {}, refused -> {});
      }
    }
    simulation.time().after(simRandom.millis(100, 3000), () -> replace(lost, joining));
  }

  void rotateRoot() {
    Optional<SimManager.Process> leader = leader();
    Optional<Cluster> cluster = leader.flatMap(one -> one.control().snapshot().cluster());
    if (cluster.isEmpty() || !simulation.roots().hasUnusedRoot()) {
      return;
    }
    simulation.note("wants another root");
    ClusterSpec.Builder spec = cluster.get().object().getSpec().toBuilder();
    spec.getCaConfigBuilder().setForceRotate(spec.getCaConfig().getForceRotate() + 1);
    update(leader.get(), cluster.get(), spec);
  }

  void setHeartbeatPeriod(Duration period) {
    Optional<SimManager.Process> leader = leader();
    Optional<Cluster> cluster = leader.flatMap(one -> one.control().snapshot().cluster());
    if (cluster.isPresent()) {
      simulation.note("sets the heartbeat period to " + period);
      ClusterSpec.Builder spec = cluster.get().object().getSpec().toBuilder();
      spec.getDispatcherBuilder().setHeartbeatPeriod(Durations.toWire(period));
      update(leader.get(), cluster.get(), spec);
    }
  }

  private void update(SimManager.Process leader, Cluster cluster, ClusterSpec.Builder spec) {
    UpdateClusterRequest request =
        UpdateClusterRequest.newBuilder()
            .setClusterId(cluster.id())
            .setClusterVersion(Version.newBuilder().setIndex(cluster.meta().version()))
            .setSpec(spec)
            .build();
    submit(leader, ClusterControl.update(request, simulation.roots()), reply -> {}, refused -> {});
  }

  void begin() {
    phase++;
    scheduleNextRequest(phase);
  }

  private void scheduleNextRequest(int mine) {
    simulation
        .time()
        .after(
            simRandom.millis(200, 5000),
            () -> {
              if (mine == phase) {
                if (initialized) {
                  leader().ifPresent(this::next);
                }
                scheduleNextRequest(mine);
              }
            });
  }

  void end() {
    phase++;
    if (simRandom.oneIn(2)) {
      activateAll();
    }
  }

  void removeAll() {
    leader()
        .ifPresent(
            leader ->
                leader.control().snapshot().services().stream()
                    .map(Service::id)
                    .sorted()
                    .forEach(id -> remove(leader, id)));
    if (simulation.invariants().newest().services().stream().findAny().isPresent()) {
      simulation.time().after(Duration.ofMillis(500), this::removeAll);
    }
  }

  private void remove(SimManager.Process leader, ServiceId id) {
    services.stream()
        .filter(trackedService -> trackedService.id.equals(id))
        .findFirst()
        .ifPresentOrElse(
            trackedService -> remove(leader, trackedService),
            () ->
                submit(
                    leader,
                    ServiceControl.remove(
                        RemoveServiceRequest.newBuilder().setServiceId(id.value()).build()),
                    reply -> {},
                    refused -> {}));
  }

  private void activateAll() {
    leader()
        .ifPresent(
            leader ->
                leader.control().snapshot().nodes().stream()
                    .filter(node -> !node.isActive() && simulation.isHost(node.id()))
                    .sorted(java.util.Comparator.comparing(Node::id))
                    .forEach(node -> activate(leader, node)));
    boolean idle =
        simulation.invariants().newest().nodes().stream()
            .allMatch(node -> node.isActive() || !simulation.isHost(node.id()));
    if (!idle) {
      simulation.time().after(Duration.ofMillis(500), this::activateAll);
    }
  }

  private void next(SimManager.Process leader) {
    List<TrackedService> free =
        services.stream().filter(s -> !s.busy && !s.gone && !s.mayBeGone).toList();
    int dice = simRandom.below(100);
    if (free.isEmpty()
        || (dice < 25 && services.stream().filter(s -> !s.gone).count() < SERVICES_MAX)) {
      create(leader);
    } else if (dice < 65) {
      update(leader, simRandom.of(free));
    } else if (dice < 72) {
      rollBack(leader, simRandom.of(free));
    } else if (dice < 80) {
      TrackedService chosen = simRandom.of(free);
      leader
          .control()
          .snapshot()
          .services()
          .find(chosen.id)
          .ifPresent(service -> removed.add(service.spec()));
      remove(leader, chosen);
    } else {
      Node node =
          leader.control().snapshot().nodes().get(simRandom.of(simulation.hosts()).nodeId());
      if (node != null) {
        update(leader, node, randomSpecGenerator.node(node.spec()));
      }
    }
  }

  private ServiceSpec onNetworks(ServiceSpec spec) {
    ServiceSpec placed =
        simulation.networks().map(wishes -> wishes.withNetworks(spec)).orElse(spec);
    return simulation.atMostOneTaskInvariant().isPresent()
        ? AtMostOneTaskInvariant.withOnDisconnect(placed)
        : placed;
  }

  /**
   * Returns the spec of the service that was removed last, as for a stack that is deployed again.
   */
  private Optional<ServiceSpec> removedSpec() {
    return removed.isEmpty() || simRandom.oneIn(4)
        ? Optional.empty()
        : Optional.of(removed.removeLast());
  }

  private void create(SimManager.Process leader) {
    TrackedService trackedService = new TrackedService();
    ServiceSpec plain = onNetworks(randomSpecGenerator.service("s" + services.size()));
    ServiceSpec spec =
        simulation
            .statefulSpecs()
            .map(more -> removedSpec().orElseGet(() -> more.created(plain)))
            .orElse(plain);
    services.add(trackedService);
    trackedService.busy = true;
    trackedService.ever.add(spec);
    trackedService.possible.add(spec);
    simulation.note("asks for " + RandomSpecGenerator.toText(spec));
    submit(
        leader,
        ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()),
        reply -> {
          trackedService.id = new ServiceId(reply.getService().getId());
          trackedService.busy = false;
          simulation.note("has service " + trackedService.id);
        },
        refused -> trackedService.gone = true); // the service may exist anyway, but is not tracked
  }

  private void update(SimManager.Process leader, TrackedService trackedService) {
    Service now = leader.control().snapshot().services().get(trackedService.id);
    if (now == null) {
      return; // a lagging manager; check() detects lost writes
    }
    ServiceSpec plain = onNetworks(randomSpecGenerator.changed(now.spec()));
    ServiceSpec spec =
        simulation.statefulSpecs().map(more -> more.updated(now.spec(), plain)).orElse(plain);
    UpdateServiceRequest request =
        UpdateServiceRequest.newBuilder()
            .setServiceId(trackedService.id.value())
            .setServiceVersion(Version.newBuilder().setIndex(now.meta().version()))
            .setSpec(spec)
            .build();
    simulation.note(
        "wants of %s: %s".formatted(trackedService.id, RandomSpecGenerator.toText(spec)));
    respecify(leader, trackedService, request, spec);
  }

  private void rollBack(SimManager.Process leader, TrackedService trackedService) {
    Service now = leader.control().snapshot().services().get(trackedService.id);
    if (now == null || now.previous().isEmpty()) {
      return;
    }
    UpdateServiceRequest request =
        UpdateServiceRequest.newBuilder()
            .setServiceId(trackedService.id.value())
            .setServiceVersion(Version.newBuilder().setIndex(now.meta().version()))
            .setRollback(Rollback.PREVIOUS)
            .build();
    simulation.note("wants %s rolled back".formatted(trackedService.id));
    respecify(leader, trackedService, request, now.previous().get());
  }

  private void respecify(
      SimManager.Process leader,
      TrackedService trackedService,
      UpdateServiceRequest request,
      ServiceSpec spec) {
    trackedService.busy = true;
    trackedService.possible.add(spec);
    trackedService.ever.add(spec);
    submit(
        leader,
        ServiceControl.update(request),
        reply -> {
          long version = reply.getService().getMeta().getVersion().getIndex();
          if (version != request.getServiceVersion().getIndex()) {
            // The update was written, so all other requests for the previous version are stale.
            trackedService.possible.clear();
            trackedService.possible.add(spec);
          }
          trackedService.busy = false;
        },
        refused -> trackedService.busy = false);
  }

  private void remove(SimManager.Process leader, TrackedService trackedService) {
    trackedService.busy = true;
    trackedService.mayBeGone = true;
    simulation.note("removes " + trackedService.id);
    submit(
        leader,
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(trackedService.id.value()).build()),
        reply -> trackedService.gone = true,
        refused ->
            trackedService.gone =
                refused.filter(r -> r.kind() == Rejection.Kind.NOT_FOUND).isPresent());
  }

  private void update(SimManager.Process leader, Node node, NodeSpec spec) {
    update(leader, node, spec, Voters.ALONE);
  }

  private void update(SimManager.Process leader, Node node, NodeSpec spec, Voters voters) {
    simulation.note(
        "wants of %s: %s %s"
            .formatted(
                node.hostname(), spec.getAvailability(), spec.getAnnotations().getLabelsMap()));
    submit(
        leader,
        NodeControl.update(
            UpdateNodeRequest.newBuilder()
                .setNodeId(node.id().value())
                .setNodeVersion(Version.newBuilder().setIndex(node.meta().version()))
                .setSpec(spec)
                .build(),
            voters),
        reply -> {},
        refused -> {});
  }

  void check(Snapshot snapshot) {
    for (TrackedService trackedService : services) {
      if (trackedService.id.equals(ServiceId.NONE)) {
        continue;
      }
      Service service = snapshot.services().get(trackedService.id);
      if (service == null) {
        if (!trackedService.mayBeGone) {
          simulation.reportViolation(
              "service " + trackedService.id + " was acknowledged and is lost");
        }
      } else if (trackedService.gone) {
        simulation.reportViolation("service " + trackedService.id + " was removed and is back");
      } else if (!trackedService.possible.contains(service.spec())
          && !mayHaveRolledBack(trackedService, service)) {
        simulation.reportViolation(
            "an acknowledged update of service " + trackedService.id + " is lost");
      }
    }
  }

  private static boolean mayHaveRolledBack(TrackedService trackedService, Service service) {
    return trackedService.ever.contains(service.spec())
        && service.updateStatus().stream()
            .anyMatch(
                status ->
                    switch (status.getState()) {
                      case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED -> true;
                      default -> false;
                    });
  }
}
