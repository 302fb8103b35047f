package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RootCA;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Initializes, backs up and restores the simulated swarm, and replaces its machines. */
final class SimMembership {
  private final Simulation simulation;
  private final SimRandom random;
  private Snapshot backup = Snapshot.EMPTY;

  SimMembership(Simulation simulation, SimRandom random) {
    this.simulation = simulation;
    this.random = random;
  }

  private Snapshot state() {
    return simulation.invariants().newest();
  }

  /** Creates the swarm with its nodes and networks, unless it exists. */
  void init() {
    simulation.submit((draft, _) ->
        Verdict.accept(draft.cluster().isPresent() ? List.of() : firstObjects(draft), _ -> true));
  }

  private List<Change> firstObjects(Snapshot empty) {
    var cluster =
        docker.swarmkit.v1.Cluster.newBuilder()
            .setRootCa(FakeCertificateAuthority.first())
            .setFeatureLevel(simulation.setup().featureLevel());
    cluster
        .getSpecBuilder()
        .getOrchestrationBuilder()
        .setTaskHistoryRetentionLimit(simulation.setup().taskHistoryLimit());
    simulation
        .setup()
        .rescheduleAfter()
        .ifPresent(delay ->
            cluster.getSpecBuilder().getAnnotationsBuilder().putLabels(Mounts.DELAY_LABEL, delay));
    List<Change> changes =
        new ArrayList<>(
            List.of(new Change.PutCluster(new Cluster("cluster", Meta.NONE, cluster.build()))));
    simulation
        .hosts()
        .forEach(host -> changes.add(new Change.PutNode(node(host.nodeId(), host.role(), true))));
    if (simulation.has(Feature.ROLE_CHANGES)) {
      simulation
          .managers()
          .forEach(manager ->
              changes.add(new Change.PutNode(node(manager.nodeId(), NodeRole.MANAGER, false))));
    }
    if (simulation.has(Feature.NETWORKS)) {
      changes.add(network("ingress", NetworkPlan.ingress().toBuilder(), 0, empty));
      changes.add(network("front", NetworkSpec.newBuilder(), 1, empty));
      changes.add(network("back", NetworkSpec.newBuilder(), 2, empty));
    }
    return changes;
  }

  /** A node without an agent is drained. */
  private static Node node(NodeId id, NodeRole role, boolean hasAgent) {
    return new Node(
        id,
        Meta.NONE,
        NodeSpec.newBuilder()
            .setMembership(NodeSpec.Membership.ACCEPTED)
            .setDesiredRole(role)
            .setAvailability(hasAgent ? Availability.ACTIVE : Availability.DRAIN)
            .build(),
        NodeDescription.newBuilder().setHeapBytes(hasAgent ? 0 : SimWorkerHost.HEAP_BYTES).build(),
        Node.Status.NEW,
        hasAgent
            ? FakeCertificateAuthority.issued(FakeCertificateAuthority.first())
            : Certificate.getDefaultInstance(),
        role);
  }

  private static Change network(
      String name, NetworkSpec.Builder spec, int number, Snapshot snapshot) {
    spec.getAnnotationsBuilder().setName(name);
    spec.getIpamBuilder()
        .addConfigs(IPAMConfig.newBuilder().setSubnet("10.%d.0.0/24".formatted(100 + number)));
    spec.getDriverConfigBuilder()
        .setName(NetworkPlan.OVERLAY)
        .putOptions(Network.VXLAN_IDS, Integer.toString(5000 + number));
    return new Change.PutNetwork(
        new Network(name, Meta.NONE, NetworkPlan.of(spec.build(), snapshot).object()));
  }

  /**
   * Removes a worker's node, and joins a machine as a new node.
   *
   * @param disk the host itself, another host whose disk snapshot is copied, or none
   */
  void replace(SimWorkerHost host, Optional<SimWorkerHost> disk) {
    if (!host.isRetired() && host.role() == NodeRole.WORKER) {
      host.retire();
      boolean same = disk.equals(Optional.of(host));
      join(
          host,
          new NodeId(simulation.ids().next()),
          same ? Optional.of(host.engine().image()) : disk.flatMap(SimWorkerHost::diskSnapshot),
          !same || !host.engine().isNative() || random.oneIn(3));
    }
  }

  /** Joins a retired machine as a new node with an empty disk, and keeps its former node. */
  void reinstall(SimWorkerHost host) {
    NodeId id = new NodeId(simulation.ids().next());
    RootCA root = state().cluster().orElseThrow().object().getRootCa();
    simulation.submit(
        NodeAdmission.join(
            id, NodeRole.WORKER, Availability.ACTIVE, FakeCertificateAuthority.issued(root)));
    simulation.runFor(Duration.ofSeconds(1));
    host.begin(id, root, Optional.empty());
    simulation.history().joined(id.value(), simulation.elapsed());
  }

  /** Removes a machine's former node, once the machine has been back for a while. */
  private void removeFormer(SimWorkerHost host, NodeId former, int readySeconds) {
    if (!state().nodes().contains(former)) {
      return;
    }
    if (readySeconds > 5) {
      simulation.start("swarm node rm --force " + former.value() + " " + host);
    }
    boolean ready = state().nodes().find(host.nodeId()).filter(Node::isReady).isPresent();
    simulation
        .time()
        .after(
            Duration.ofSeconds(1), () -> removeFormer(host, former, ready ? readySeconds + 1 : 0));
  }

  private void join(
      SimWorkerHost host, NodeId id, Optional<SimEngine.Image> disk, boolean removesFirst) {
    RootCA root = state().cluster().orElseThrow().object().getRootCa();
    // The rejected removal of a lost node tells the operator to join its replacement instead.
    Optional<Node> removable =
        state()
            .nodes()
            .find(host.nodeId())
            .filter(old -> !RestoredNodes.awaitsSuccessor(state(), old));
    if (removesFirst && removable.isPresent()) {
      simulation.start("swarm node rm --force " + host);
    } else if (state().nodes().contains(id)) {
      simulation.note(id + " joins as " + host);
      NodeId former = host.nodeId();
      host.begin(id, root, disk);
      simulation.history().joined(id.value(), simulation.elapsed());
      removeFormer(host, former, 0);
      return;
    } else {
      Decision<NodeId> joins =
          NodeAdmission.join(
              id, NodeRole.WORKER, Availability.ACTIVE, FakeCertificateAuthority.issued(root));
      simulation.submit(
          (Decision<NodeId>)
              (draft, context) ->
                  draft.nodes().contains(id)
                      ? Verdict.accept(List.of(), _ -> id)
                      : joins.decide(draft, context));
    }
    simulation.time().after(random.millis(100, 3000), () -> join(host, id, disk, removesFirst));
  }

  /** Continues from one manager's state, as if the other managers had then joined it again. */
  void forceNewCluster(SimManager survivor, Operation command) {
    Snapshot own =
        survivor
            .process()
            .map(process -> process.control().snapshot())
            .filter(state -> state.cluster().isPresent() && !simulation.has(Feature.ROLE_CHANGES))
            .orElseThrow(() -> SimClient.refusal("this manager cannot continue the swarm"));
    if (own.index() < state().index()) {
      simulation.history().forgotChanges(command);
      simulation.hosts().forEach(host -> host.dataPlane().allowRewindTo(own.index()));
    }
    continueFrom(own.table(StoredKinds.BACKUPS).isEmpty() ? own : forked(own));
  }

  private Snapshot forked(Snapshot own) {
    var context =
        new Decision.Context(
            own.at(), own.index() + 1, () -> "fork" + simulation.elapsed().toNanos());
    var accepted =
        (Verdict.Accepted<?>)
            BackupControl.forking((_, _) -> Verdict.accept(List.of(), after -> after))
                .decide(own, context);
    return own.apply(context.index(), context.now(), accepted.changes()).snapshot();
  }

  void backUp() {
    backup = state();
  }

  /**
   * Restarts all managers from the backup, as if the others had already joined the restored one,
   * and the owner had readmitted the backup's workers. A worker that the backup does not know or
   * trust joins again.
   */
  void restore() {
    if (backup.cluster().isEmpty()) {
      throw SimClient.refusal("there is no backup");
    }
    restore(backup);
  }

  void restore(Snapshot saved) {
    Node restorer = node(new NodeId("restorer"), NodeRole.MANAGER, false);
    Snapshot begun = Restoration.begin(saved, restorer, simulation.time().now());
    List<Change> managers = new ArrayList<>(List.of(new Change.RemoveNode(restorer.id())));
    begun.nodes().stream()
        .filter(ReadmissionGate::refuses)
        .sorted(Comparator.comparing(Node::id))
        .forEach(node -> managers.add(new Change.PutNode(ReadmissionGate.openedTo(node))));
    simulation
        .managers()
        .forEach(manager ->
            state()
                .nodes()
                .find(manager.nodeId())
                .ifPresent(node -> managers.add(new Change.PutNode(node))));
    continueFrom(begun.apply(begun.index() + 1, begun.at(), managers).snapshot());
  }

  private void continueFrom(Snapshot restored) {
    RootCA root = restored.cluster().orElseThrow().object().getRootCa();
    simulation.restartFrom(restored);
    simulation.hosts().stream()
        .filter(host -> !restored.nodes().contains(host.nodeId()) || !host.isTrustedBy(root))
        .forEach(host -> simulation.start("fault rejoin " + host));
  }
}
