package dev.swarm.manager.bench;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.WeightedPeer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the leader's cost of sending one endpoint change to every node on a network, from
 * decision to serialization, without the transport.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 8)
@Measurement(iterations = 10)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx2g"})
public class NetworkBenchmark {
  private static final int NODES = 1_000;
  private static final int TASKS = 10_000;
  private static final int CHANGES = 1_000;
  private static final String NETWORK = "network";
  private static final int ADDRESS_FIRST = 10;

  private final VirtualTime time = new VirtualTime();
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), time::execute);
  private final ControlLoop control =
      new ControlLoop(log, time, time, () -> "id", new Controllers(List.of()));
  private int sessions;
  private final Dispatcher dispatcher =
      new Dispatcher(
          control,
          time,
          time,
          () -> "session" + sessions++,
          NetworkBenchmark::managers,
          () -> CompletableFuture.completedFuture(null));
  private int next;
  private long told;
  private long nanos;

  private static List<WeightedPeer> managers() {
    return List.of(
        WeightedPeer.newBuilder()
            .setPeer(docker.swarmkit.v1.Peer.newBuilder().setAddr("192.0.2.1:2377"))
            .build());
  }

  /** Runs all due tasks without advancing time. */
  private void settle() {
    while (time.step(time.nanoTime())) {
      // one by one
    }
  }

  @Setup
  public void connect() {
    control.listen(dispatcher);
    log.start(control.stateMachine());
    settle();
    commit(cluster());
    for (int i = 0; i < NODES; i++) {
      NodeId node = new NodeId(BenchmarkClusters.id('n', i));
      SubscribedNode subscribedNode = new SubscribedNode(node);
      Cancellable _ =
          dispatcher.session(
              node,
              "192.0.%d.%d".formatted(i >> 8, i & 255),
              SessionRequest.newBuilder().setDescription(description()).build(),
              subscribedNode);
      settle();
    }
    if (told < NODES) {
      throw new IllegalStateException("only " + told + " nodes follow");
    }
  }

  private static NodeDescription description() {
    NodeDescription.Builder description = NodeDescription.newBuilder();
    description
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.NETWORK_PLUGIN)
        .setName(Node.OVERLAY_AS_TOLD);
    return description.build();
  }

  private static Attachment attachment(int number) {
    int at = ADDRESS_FIRST + number;
    return new Attachment(NETWORK, List.of("10.64.%d.%d/16".formatted(at >> 8, at & 255)));
  }

  private static List<Change> cluster() {
    List<Change> changes = new ArrayList<>();
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName(NETWORK);
    network.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("10.64.0.0/16"));
    changes.add(
        new Change.PutNetwork(
            new Network(
                NETWORK, Meta.NONE, NetworkPlan.of(network.build(), Snapshot.EMPTY).object())));
    for (int i = 0; i < NODES; i++) {
      changes.add(
          new Change.PutNode(
              new Node(
                      new NodeId(BenchmarkClusters.id('n', i)),
                      Meta.NONE,
                      NodeSpec.getDefaultInstance(),
                      description(),
                      Node.Status.NEW,
                      Certificate.getDefaultInstance(),
                      NodeRole.WORKER)
                  .withNetworks(List.of(attachment(i)))));
    }
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage("web");
    spec.getTaskBuilder().addNetworksBuilder().setTarget(NETWORK);
    ServiceId web = new ServiceId("web");
    changes.add(
        new Change.PutService(Service.create(web, spec.build(), Endpoint.getDefaultInstance(), 1)));
    for (int i = 0; i < TASKS; i++) {
      TaskId id = new TaskId(BenchmarkClusters.id('t', i));
      changes.add(
          new Change.CreateTask(
              id, web, new Slot.Replica(i + 1), NodeId.NONE, TaskState.RUNNING, false));
      changes.add(
          new Change.AssignTask(
              id,
              new NodeId(BenchmarkClusters.id('n', i % NODES)),
              List.of(attachment(NODES + i)),
              List.of()));
    }
    return changes;
  }

  private void commit(List<Change> changes) {
    var done = control.submit((draft, context) -> Verdict.accept(changes, snapshot -> true));
    settle();
    if (!done.toCompletableFuture().isDone()) {
      throw new IllegalStateException("a change was not committed");
    }
  }

  /** A simulated node that subscribes to network updates as soon as it has a session. */
  private final class SubscribedNode implements StreamReceiver<SessionMessage> {
    private final NodeId node;

    SubscribedNode(NodeId node) {
      this.node = node;
    }

    @Override
    public void next(SessionMessage message) {
      Cancellable _ =
          dispatcher.follow(
              node,
              FollowRequest.newBuilder().setSessionId(message.getSessionId()).build(),
              new StreamReceiver<>() {
                @Override
                public void next(NodeUpdate update) {
                  write(update);
                  told++;
                }

                @Override
                public void closed(String cause) {}
              });
    }

    @Override
    public void closed(String cause) {
      throw new IllegalStateException(cause);
    }
  }

  private static void write(NodeUpdate update) {
    try {
      update.writeTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Changes one endpoint at a time: tasks first start running, then are marked for shutdown. */
  @Benchmark
  @OperationsPerInvocation(CHANGES)
  public long oneEndpointChanges() {
    long before = told;
    long start = System.nanoTime();
    for (int i = 0; i < CHANGES; i++, next++) {
      TaskId task = new TaskId(BenchmarkClusters.id('t', next % TASKS));
      commit(
          List.of(
              next < TASKS
                  ? Change.AdvanceTask.report(
                      task, TaskStatus.of(TaskState.RUNNING, Instant.EPOCH, "started"))
                  : Change.AdvanceTask.desire(task, TaskState.SHUTDOWN)));
    }
    nanos = System.nanoTime() - start;
    if (told - before < (long) CHANGES * NODES) {
      throw new IllegalStateException("not every node was told");
    }
    return told;
  }

  @TearDown
  public void figure() {
    System.out.printf(
        Locale.ROOT,
        "%nFIGURE one of %d endpoints changes, %d nodes are told: %.0f us of the leader%n",
        TASKS,
        NODES,
        nanos / 1000.0 / CHANGES);
  }
}
