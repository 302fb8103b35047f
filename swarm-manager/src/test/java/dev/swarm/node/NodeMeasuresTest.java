package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.manager.micrometer.ClusterGauges;
import dev.swarm.manager.micrometer.MicrometerMeasures;
import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded node with Micrometer, whose application only reads the meters. */
class NodeMeasuresTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final EmbeddedNodes nodes;
  private final SwarmNode node;
  private final Services services;

  NodeMeasuresTest(@TempDir Path directory) throws IOException {
    nodes = new EmbeddedNodes(directory);
    node =
        nodes.start(
            nodes
                .builder("a")
                .engine(SimpleEngine.of("crash", NodeMeasuresTest::crash))
                .measures(new MicrometerMeasures(registry)));
    new ClusterGauges(node::manager).bindTo(registry);
    node.init(nodes.address("a"));
    services = node.client().services();
  }

  private static void crash(TaskContext task) {
    throw new IllegalStateException("task " + task.slot() + " has crashed");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private double gauge(String name) {
    return registry.get(name).gauge().value();
  }

  private long calls(String outcome) {
    return registry
        .get("swarm.reconciler.calls")
        .tags("reconciler", "service:queue", "outcome", outcome)
        .timer()
        .count();
  }

  @Test
  void healthGaugesShowACrashLoop() {
    await("the swarm is healthy", () -> gauge("swarm.health.status") == 0);

    services.create(generic("crashing", "crash", "").restart(RestartCondition.ANY, Duration.ZERO));

    await("the gauge shows the loop", () -> gauge("swarm.health.services.crash.looping") == 1);
    assertEquals(1, gauge("swarm.health.status"));
  }

  @Test
  void reconcilerReportsItsCallsAndItsQueue() {
    Semaphore permits = new Semaphore(0);
    AtomicBoolean broken = new AtomicBoolean(true);
    ReconcileLoop loop =
        node.reconcile(
            services,
            Map.of("queue", "mail"),
            (key, cache) -> {
              permits.acquire();
              if (broken.getAndSet(false)) {
                throw new IOException("the broker is down");
              }
              return Requeue.NEVER;
            });

    loop.trigger("key");
    await("the call runs", () -> gauge("swarm.reconciler.running") == 1);
    loop.trigger("key");
    assertEquals(1, gauge("swarm.reconciler.queued"));
    assertEquals(0, calls("failure"));

    permits.release();
    await("the key is failing", () -> gauge("swarm.reconciler.failing") == 1);
    assertEquals(1, calls("failure"));
    assertEquals(0, calls("success"));

    permits.release();
    await("the key has recovered", () -> gauge("swarm.reconciler.failing") == 0);
    assertEquals(1, calls("success"));
    assertEquals(0, gauge("swarm.reconciler.queued"));
    assertEquals(0, gauge("swarm.reconciler.blocked"));

    loop.trigger("key");
    await("the call runs", () -> gauge("swarm.reconciler.running") == 1);
    loop.close();
    assertEquals(0, gauge("swarm.reconciler.running"));
    assertEquals(0, gauge("swarm.watch.open"));
  }

  @Test
  void watchReportsALostConnectionAndItsRecovery() {
    try (var watch = node.client().withTimeout(EmbeddedNodes.TIMEOUT).services().watch(Map.of())) {
      await("the cache is current", watch::isCurrent);
      assertEquals(1, gauge("swarm.watch.open"));

      node.leave(true);
      await("the cache is stale", () -> gauge("swarm.watch.stale") == 1);
      assertEquals(0, registry.get("swarm.watch.reconnects").counter().count());

      node.init(nodes.address("a"));
      await("the cache is current", () -> gauge("swarm.watch.stale") == 0);
      assertEquals(1, registry.get("swarm.watch.reconnects").counter().count());
    }
    assertEquals(0, gauge("swarm.watch.open"));
  }
}
