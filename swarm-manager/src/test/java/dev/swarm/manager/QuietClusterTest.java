package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.worker.Worker;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the messages, timers and Raft entries of a manager and three agents, in virtual time. */
class QuietClusterTest {
  private final VirtualTime time = new VirtualTime();
  private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Manager manager =
      new SimulatedManager(time, loop("manager timer"), new SecureRandom()).manager();
  private final List<Engine> engines = new ArrayList<>();

  @BeforeEach
  void startAgents() {
    await(manager.ready());
    for (int i = 0; i < 3; i++) {
      NodeId id = await(manager.admitWorker());
      engines.add(new SteadyEngine(400 + 7 * i));
      Worker worker =
          Worker.builder()
              .nodeId(id::value)
              .hostname("node-" + i)
              .engine(engines.getLast())
              .disk(new MemoryDisk())
              .clock(time)
              .eventLoop(loop("agent timer"))
              .manager(() -> counted(manager.link(id)))
              .build();
      await(worker.start().thenCompose(_ -> worker.registered()));
    }
    pass(30_000);
  }

  @AfterEach
  void close() {
    manager.close();
    engines.forEach(Engine::close);
  }

  @Test
  void idleClusterSendsOnlyHeartbeats() {
    create(30);
    pass(60_000);
    counts.clear();
    long index = state().index();

    pass(60_000);

    assertEquals(
        Map.of("heartbeat", 3 * 200, "agent timer", 3 * (200 + 3), "manager timer", 60 + 1),
        counts);
    assertEquals(index, state().index());
  }

  @Test
  void burstSharesRaftEntriesAndEndsWithItsLastTask() {
    long index = state().index();

    create(30);
    pass(10 * 414);

    assertEquals(30, running());
    assertEquals(16, state().index() - index);
  }

  @Test
  void singleTaskIsReportedWithoutDelay() {
    create(1);
    pass(414);

    assertEquals(1, running());
  }

  private Snapshot state() {
    return manager.requests().snapshot();
  }

  private long running() {
    return state().tasks().stream().filter(task -> task.state() == TaskState.RUNNING).count();
  }

  private void create(int replicas) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("web");
    Change put =
        new Change.PutService(
            Service.create(
                new ServiceId("web"),
                spec.build(),
                Endpoint.getDefaultInstance(),
                state().index() + 1));
    await(
        manager.requests().submit((snapshot, context) -> Verdict.accept(List.of(put), _ -> true)));
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!future.isDone() && !Thread.currentThread().isInterrupted()) {
      pass(0);
    }
    return future.resultNow();
  }

  private void pass(long millis) {
    long until = time.nanoTime() + Duration.ofMillis(millis).toNanos();
    do {
      while (!ready.isEmpty()) {
        ready.remove().run();
      }
    } while (time.step(until));
  }

  private EventLoop loop(String name) {
    return new EventLoop() {
      @Override
      public void execute(Runnable task) {
        ready.add(task);
      }

      @Override
      public Cancellable schedule(Duration delay, Runnable task) {
        return time.schedule(
            delay,
            () -> {
              counts.merge(name, 1, Integer::sum);
              task.run();
            });
      }
    };
  }

  private AgentLink counted(AgentLink link) {
    return (AgentLink)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {AgentLink.class},
            (_, method, arguments) -> {
              counts.merge(method.getName(), 1, Integer::sum);
              return method.invoke(link, arguments);
            });
  }

  /** Starts its tasks one after another. */
  private final class SteadyEngine extends ForwardingEngine {
    private final long millisEach;
    private int started;

    SteadyEngine(long millisEach) {
      super(SimpleEngine.of("container", context -> {}));
      this.millisEach = millisEach;
    }

    @Override
    public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
      return CompletableFuture.completedFuture(Unit.NONE);
    }

    @Override
    public CompletionStage<Unit> start(Task task) {
      CompletableFuture<Unit> done = new CompletableFuture<>();
      time.after(Duration.ofMillis(++started * millisEach), () -> done.complete(Unit.NONE));
      return done;
    }

    @Override
    public CompletionStage<Exit> await(Task task) {
      return new CompletableFuture<>();
    }
  }
}
