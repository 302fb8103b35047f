package dev.swarm.cli.embed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.metrics.RestartCounts;
import dev.swarm.manager.micrometer.ClusterGauges;
import dev.swarm.manager.micrometer.MicrometerMeasures;
import dev.swarm.worker.Worker;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.GenericRuntimeSpec;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ReplicatedService;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class EmbeddedMetricsTest {
  private static final int REPLICAS = 4;

  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void nodeFailureIsRecordedInFailoverMetrics() throws IOException {
    try (Manager manager = Manager.start(options(), new MicrometerMeasures(registry))) {
      new ClusterGauges(() -> Optional.of(manager)).bindTo(registry);
      manager.ready().toCompletableFuture().join();
      List<Worker> workers = new ArrayList<>();
      for (String host : List.of("a", "b")) {
        NodeId id = manager.admitWorker().toCompletableFuture().join();
        workers.add(
            Worker.builder()
                .nodeId(id::value)
                .hostname(host)
                .engine(new ThreadEngine(EmbeddedMetricsTest::runUntilStopped))
                .manager(() -> manager.link(id))
                .build());
      }
      workers.forEach(Worker::start);
      workers.forEach(worker -> worker.registered().toCompletableFuture().join());
      var _ =
          ControlGrpc.newBlockingStub(manager.localChannel())
              .createService(CreateServiceRequest.newBuilder().setSpec(spec()).build());
      awaitRunning(manager, REPLICAS, REPLICAS);
      assertEquals(REPLICAS, count("swarm.dispatcher.scheduling.delay"));

      workers.removeFirst().close();
      // The dead node's tasks still have the state Running, because it cannot report otherwise.
      awaitRunning(manager, REPLICAS + REPLICAS / 2, REPLICAS);
      assertEquals(1, count("swarm.failover.detection"));
      assertEquals(REPLICAS / 2, count("swarm.failover.replacement"));
      assertTrue(
          registry.get("swarm.failover.replacement").timer().max(TimeUnit.SECONDS)
              > registry.get("swarm.failover.detection").timer().max(TimeUnit.SECONDS));
      assertEquals(1, registry.get("swarm.manager.nodes").tag("state", "down").gauge().value());
      assertEquals(1, registry.get("swarm.manager.services.total").gauge().value());
      for (String work :
          List.of(
              "swarm.raft.transaction.latency",
              "swarm.store.write.tx.latency",
              "swarm.manager.loop.turn")) {
        assertTrue(count(work) > 0, work);
      }
      assertTrue(registry.get("swarm.raft.entry.bytes").counter().count() > 0);
      workers.forEach(Worker::close);
    }
  }

  @Test
  void restartsAndOomKillsAreCountedUntilTheServiceIsRemoved() throws IOException {
    Queue<String> errors =
        new ConcurrentLinkedQueue<>(
            List.of("a bug", TaskPhrase.OOM_KILLED.text() + " (memory limit 32 MiB)"));
    try (Manager manager = Manager.start(options(), new MicrometerMeasures(registry))) {
      manager.ready().toCompletableFuture().join();
      NodeId id = manager.admitWorker().toCompletableFuture().join();
      try (Worker worker =
          Worker.builder()
              .nodeId(id::value)
              .hostname("a")
              .engine(new ThreadEngine(() -> failOrRun(errors.poll())))
              .manager(() -> manager.link(id))
              .build()) {
        worker.start();
        var control = ControlGrpc.newBlockingStub(manager.localChannel());
        ServiceSpec.Builder spec = spec().toBuilder();
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder()
            .getRestartBuilder()
            .setCondition(RestartPolicy.RestartCondition.ANY)
            .getDelayBuilder()
            .setNanos(1_000_000);
        String service =
            control
                .createService(CreateServiceRequest.newBuilder().setSpec(spec).build())
                .getService()
                .getId();
        var _ = manager.when(state -> state.tasks().size() == 3).toCompletableFuture().join();
        awaitRunning(manager, 1, 1);

        assertEquals(
            Map.of(spec.getAnnotations().getName(), new RestartCounts.Counts(2, 1)),
            manager.restartCounts());
        var _ =
            control.removeService(RemoveServiceRequest.newBuilder().setServiceId(service).build());
        assertEquals(Map.of(), manager.restartCounts());
      }
    }
  }

  private static void failOrRun(@Nullable String error) {
    if (error != null) {
      throw new EngineException(error);
    }
    runUntilStopped();
  }

  private long count(String timer) {
    return registry.get(timer).timer().count();
  }

  private static void awaitRunning(Manager manager, int known, int wanted) {
    var _ =
        manager
            .when(state ->
                state.tasks().stream().filter(task -> task.state() == TaskState.RUNNING).count()
                        == known
                    && state.tasks().stream()
                            .filter(task -> task.isRunnable())
                            .filter(task -> task.state() == TaskState.RUNNING)
                            .count()
                        == wanted)
            .toCompletableFuture()
            .join();
  }

  private static void runUntilStopped() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static ManagerOptions options() {
    SecureRandom random = new SecureRandom();
    SystemClock clock = new SystemClock();
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            new RandomIds(random),
            random,
            clock.now());
    return ManagerOptions.inMemory(new IdentityHolder(bootstrap.identity(), clock), bootstrap);
  }

  private static ServiceSpec spec() {
    Any payload = Any.newBuilder().setTypeUrl("example.com/nothing-to-say").build();
    return ServiceSpec.newBuilder()
        .setAnnotations(
            Annotations.newBuilder()
                .setName("example")
                .putLabels("dev.swarm.reschedule-after", "0s"))
        .setTask(
            TaskSpec.newBuilder()
                .setGeneric(
                    GenericRuntimeSpec.newBuilder().setKind(ThreadEngine.KIND).setPayload(payload)))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(REPLICAS))
        .build();
  }
}
