package dev.swarm.testkit;

import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.node.client.ObjectCache;
import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ReconcilerTest {
  private static final Map<String, String> WATCHED = Map.of("watched", "");

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(0, node -> SimpleEngine.of("work", task -> {}));

  private final Services services = cluster.client().services();
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  private String create(String name) {
    return services
        .create(generic(name, "work", "").replicas(0).label("watched", "yes"))
        .service()
        .getId();
  }

  private static String state(String key, ObjectCache<Service> cache) {
    return cache
        .find(key)
        .map(service -> service.getSpec().getAnnotations().getLabelsOrThrow("watched"))
        .orElse("gone");
  }

  @Test
  void changesDuringACallLeadToOneMoreCallAndOtherKeysProceed() throws InterruptedException {
    Semaphore proceed = new Semaphore(0);
    String slow = create("slow");
    services.create(generic("other", "work", "").replicas(0));
    cluster.reconcile(
        services,
        WATCHED,
        (key, cache) -> {
          calls.add(state(key, cache));
          proceed.acquire(key.equals(slow) ? 1 : 0);
          return Requeue.NEVER;
        });
    assertEquals("yes", calls.take());
    for (String value : List.of("1", "2", "3")) {
      services.update("slow", service -> service.label("watched", value));
    }
    create("quick");
    assertEquals("yes", calls.take());

    proceed.release(9);
    assertEquals("3", calls.take());
    services.update(
        "slow", service -> service.spec(spec -> spec.getAnnotationsBuilder().clearLabels()));
    assertEquals("gone", calls.take());
    services.remove("quick");
    assertEquals("gone", calls.take());
  }

  @Test
  void backoffsAndDelaysFollowTheClusterClockUntilTheLoopIsClosed() {
    create("app");
    List<Instant> times = new CopyOnWriteArrayList<>();
    ReconcileLoop loop =
        cluster.reconcile(
            services,
            WATCHED,
            (key, cache) -> {
              times.add(cluster.clock().now());
              if (times.size() <= 9) {
                throw new IOException("the queue is unreachable");
              }
              return Requeue.after(Duration.ofHours(1));
            });
    cluster.advance(Duration.ofMinutes(150));
    assertEquals(12, times.size());
    assertEquals(
        List.of(12L, 25L, 3600L),
        IntStream.range(7, 10)
            .mapToObj(i -> Duration.between(times.get(i), times.get(i + 1)).toSeconds())
            .toList());

    loop.close();
    cluster.advance(Duration.ofDays(1));
    assertEquals(12, times.size());
  }

  @Test
  void shortRequeueIsNotSkippedAsIdleTime() {
    create("app");
    List<Instant> times = new CopyOnWriteArrayList<>();
    cluster.reconcile(
        services,
        WATCHED,
        (key, cache) -> {
          times.add(cluster.clock().now());
          return Requeue.after(Duration.ofSeconds(30));
        });
    cluster.advance(Duration.ofSeconds(1));
    times.clear();

    cluster.advance(Duration.ofHours(1));

    assertEquals(120, times.size());
  }
}
