package dev.swarm.manager.dispatcher;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.network.allocator.VirtualIps;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.raft.MemoryLog;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A test fixture with a manager's control loop and dispatcher, in virtual time and without a
 * network.
 */
final class DispatcherFixture {
  static final Duration SOON = Duration.ofMillis(50);

  final VirtualTime time = new VirtualTime();
  private static final CompletionStage<Void> CAUGHT_UP = CompletableFuture.completedFuture(null);
  private final AtomicInteger drawn = new AtomicInteger();
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), time::execute);
  final ControlLoop control =
      new ControlLoop(log, time, time, () -> "id" + drawn.incrementAndGet(), Controllers.ALL);
  final Dispatcher dispatcher =
      new Dispatcher(
          control,
          time,
          time,
          () -> "session" + drawn.incrementAndGet(),
          DispatcherTest::managers,
          () -> CAUGHT_UP);

  private final Map<Long, NetworkStates> networkStates = new HashMap<>();
  private final Map<Long, Snapshot> history = new HashMap<>();

  DispatcherFixture() {
    control.listen(
        new CommitListener() {
          @Override
          public void committed(Snapshot snapshot, List<Delta> deltas) {
            history.put(snapshot.index(), snapshot);
          }
        });
    control.listen(dispatcher);
    log.start(control.stateMachine());
    time.pass(SOON);
    network("ingress", NetworkPlan.ingress());
  }

  Snapshot snapshot() {
    return control.snapshot();
  }

  void commit(Change... changes) {
    var done = control.submit((d, c) -> Verdict.accept(List.of(changes), s -> true));
    time.pass(SOON);
    assertEquals(true, done.toCompletableFuture().getNow(false));
  }

  NetworkView view(NodeId node, long index) {
    Snapshot at = requireNonNull(index == 0 ? Snapshot.EMPTY : history.get(index));
    return networkStates
        .computeIfAbsent(index, key -> NetworkStates.of(at))
        .view(node, NetworkStates.partsOf(at, node));
  }

  void network(String id, NetworkSpec spec) {
    commit(
        new Change.PutNetwork(
            new Network(id, Meta.NONE, NetworkPlan.of(spec, snapshot()).object())));
  }

  void network(String id) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(id);
    network(id, spec.build());
  }

  NodeId node(String id) {
    commit(
        new Change.PutNode(
            new Node(
                new NodeId(id),
                Meta.NONE,
                NodeSpec.getDefaultInstance(),
                NodeDescription.getDefaultInstance(),
                Node.Status.NEW,
                Certificate.getDefaultInstance(),
                NodeRole.WORKER)));
    return new NodeId(id);
  }

  ServiceId service(String name, int replicas, int port, String... networks) {
    ServiceId id = new ServiceId(name);
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
    for (String network : networks) {
      spec.getTaskBuilder().addNetworksBuilder().setTarget(network).addAliases(name + "-alias");
    }
    if (port > 0) {
      spec.getEndpointBuilder()
          .addPorts(PortConfig.newBuilder().setPublishedPort(port).setTargetPort(80));
    }
    ServiceSpec built = spec.build();
    Endpoint endpoint =
        VirtualIps.assign(
            snapshot(),
            built,
            snapshot()
                .services()
                .find(id)
                .map(Service::endpoint)
                .orElse(Endpoint.getDefaultInstance())
                .toBuilder()
                .clearPorts()
                .addAllPorts(built.getEndpoint().getPortsList())
                .setSpec(built.getEndpoint())
                .build());
    long next = snapshot().index() + 1;
    commit(
        new Change.PutService(
            snapshot()
                .services()
                .find(id)
                .map(old -> old.withSpec(built, endpoint, next, java.util.Optional.of(old.spec())))
                .orElseGet(() -> Service.create(id, built, endpoint, next))));
    return id;
  }

  void report(TaskId task, TaskState state) {
    commit(Change.AdvanceTask.report(task, TaskStatus.of(state, Instant.EPOCH, "")));
  }

  List<Task> tasks(ServiceId service) {
    List<Task> tasks = new ArrayList<>(snapshot().tasks().values());
    tasks.removeIf(task -> !task.serviceId().equals(service));
    tasks.sort(java.util.Comparator.comparing(Task::id));
    return tasks;
  }
}
