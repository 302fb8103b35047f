package dev.swarm.cli.e2e.failpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.history.OperationHistory;
import dev.swarm.cli.history.VersionedValue;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.host.NodeThreads;
import dev.swarm.manager.Manager;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.ListConfigsRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads constantly through every running manager, and on request also writes. A second swarm or a
 * lost write makes the history non-linearizable.
 */
final class Workload implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(800);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);
  private static final int BURST_READS = 30;

  private final TrialSwarm swarm;
  private final OperationHistory history = new OperationHistory();
  private final AtomicInteger names = new AtomicInteger();
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean sawBystanderDown;
  private volatile boolean acceptsBystanderDown;
  private volatile boolean writing;
  private volatile boolean closed;

  Workload(TrialSwarm swarm) {
    this.swarm = swarm;
  }

  void start() {
    swarm
        .machines()
        .forEach(machine -> clients.add(Thread.ofPlatform().daemon().start(() -> run(machine))));
  }

  /** Earlier writes would shift the action's failpoints. */
  void startWriting() {
    writing = true;
  }

  /** The only voter cannot tell its own partition from the failure of all other nodes. */
  void acceptBystanderDown() {
    acceptsBystanderDown = true;
  }

  private void run(Machine machine) {
    Set<Manager> watched = new HashSet<>();
    while (!closed) {
      Boot boot = machine.boot();
      boot.node()
          .flatMap(SwarmNode::manager)
          .filter(watched::add)
          .ifPresent(manager -> watchBystander(boot, manager));
      if (machine.runsManager() && read(machine) && writing) {
        var _ = write(machine);
      }
      Poller.pause(PAUSE);
    }
  }

  /** Makes the leader's next milliseconds overlap with reads. */
  void burst() {
    NodeThreads.start(() ->
        swarm
            .leader()
            .ifPresent(leader -> {
              for (int i = 0; i < BURST_READS; i++) {
                NodeThreads.start(() -> read(leader));
                Poller.pause(Duration.ofMillis(1));
              }
            }));
  }

  boolean read(Machine machine) {
    Boot boot = machine.boot();
    long called = System.nanoTime();
    try {
      Map<String, VersionedValue> seen = new HashMap<>();
      for (Config config :
          control(boot).listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList()) {
        seen.put(
            config.getSpec().getAnnotations().getName(),
            new VersionedValue(
                config.getMeta().getVersion().getIndex(),
                config.getSpec().getData().toStringUtf8()));
      }
      long returned = System.nanoTime();
      if (boot.hasCrashed()) {
        return false;
      }
      history.listed(called, returned, seen);
      return true;
    } catch (StatusRuntimeException | SwarmException unanswered) {
      return false;
    }
  }

  /** Checks every state, because a node can be Down for less than the pause between two reads. */
  private void watchBystander(Boot boot, Manager manager) {
    NodeId bystander = new NodeId(swarm.machine(TrialSwarm.BYSTANDER).id());
    manager
        .when(state -> state.nodes().find(bystander).filter(Node::isDown).isPresent())
        .thenRun(() -> {
          if (!boot.hasCrashed()) {
            sawBystanderDown = true;
          }
        });
  }

  boolean write(Machine machine) {
    Boot boot = machine.boot();
    String name = machine + "-" + names.incrementAndGet();
    CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
    request
        .getSpecBuilder()
        .setData(ByteString.copyFromUtf8(name))
        .getAnnotationsBuilder()
        .setName(name);
    long called = System.nanoTime();
    boolean acknowledged;
    try {
      var _ = control(boot).createConfig(request.build());
      acknowledged = !boot.hasCrashed();
    } catch (StatusRuntimeException | SwarmException unanswered) {
      acknowledged = false;
    }
    history.created(
        name, name, called, System.nanoTime(), acknowledged ? Optional.of(true) : Optional.empty());
    return acknowledged;
  }

  private static ControlGrpc.ControlBlockingStub control(Boot boot) {
    SwarmNode node = boot.node().orElseThrow(Status.UNAVAILABLE::asRuntimeException);
    return ControlGrpc.newBlockingStub(node.channel()).withDeadlineAfter(CALL_TIMEOUT);
  }

  void verify() throws InterruptedException {
    close();
    for (Thread client : clients) {
      client.join();
    }
    assertEquals(List.of(), history.violations());
    assertFalse(sawBystanderDown && !acceptsBystanderDown, "a healthy worker was marked Down");
  }

  @Override
  public void close() {
    closed = true;
  }
}
