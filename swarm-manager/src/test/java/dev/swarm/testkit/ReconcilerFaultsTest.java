package dev.swarm.testkit;

import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.worker.engine.SimpleEngine;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ReconcilerFaultsTest {
  private final BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          1, node -> SimpleEngine.of("work", task -> tokens.add(task.fencingToken())));

  private final Services services = cluster.client().services();
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  private List<String> problemsAfterAMinute() {
    cluster.advance(Duration.ofMinutes(1));
    return cluster.client().alerts().problems().stream()
        .map(problem -> problem.getKind() + ": " + problem.getSummary())
        .toList();
  }

  @Test
  void blockedCallsLetOtherKeysProceedAndAreAProblemUntilTheyReturn() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    ReconcileLoop loop =
        cluster.reconcile(
            services,
            Map.of(),
            (key, cache) -> {
              if (key.startsWith("blocked")) {
                release.await();
              }
              calls.add(key);
              return Requeue.NEVER;
            });
    IntStream.range(0, 8).forEach(i -> loop.trigger("blocked" + i));
    loop.trigger("quick");
    assertEquals("quick", calls.take());
    assertEquals(
        List.of(
            "ReconcilerBlocked: a call of the reconciler for services does not return on node"
                + " manager"),
        problemsAfterAMinute());
    release.countDown();
    while (!problemsAfterAMinute().isEmpty()) {
      Thread.onSpinWait(); // the clock does not wait for blocked calls
    }
    assertEquals(8, calls.size());
  }

  @Test
  void reconcilerThatAlwaysThrowsIsAProblemUntilItSucceedsOrIsClosed() {
    AtomicBoolean broken = new AtomicBoolean(true);
    ReconcileLoop loop =
        cluster.reconcile(
            services,
            Map.of("tier", "web"),
            (key, cache) -> {
              Thread.currentThread().interrupt();
              if (broken.get()) {
                throw new NoClassDefFoundError("Driver");
              }
              return Requeue.NEVER;
            });
    for (Runnable remedy : List.<Runnable>of(() -> broken.set(false), loop::close)) {
      broken.set(true);
      loop.trigger("key");
      assertEquals(
          List.of(
              "ReconcilerFailing: the reconciler for services with the labels {tier=web} keeps"
                  + " failing on node manager"),
          problemsAfterAMinute());
      remedy.run();
      loop.trigger("key");
      assertEquals(List.of(), problemsAfterAMinute());
    }
  }

  @Test
  void thousandKeysGetOneTokenBetweenThoseOfEarlierAndLaterTasks() throws InterruptedException {
    services.create(generic("earlier", "work", "").job(1, 1));
    long earlier = tokens.take();
    ReconcileLoop loop =
        cluster.reconcile(
            services,
            Map.of("none", ""),
            (key, cache, token) -> {
              tokens.add(token);
              return Requeue.NEVER;
            });
    IntStream.range(0, 1000).forEach(i -> loop.trigger("key" + i));
    long token = tokens.take();
    for (int i = 1; i < 1000; i++) {
      assertEquals(token, tokens.take());
    }
    services.create(generic("later", "work", "").job(1, 1));
    assertTrue(earlier < token && token < tokens.take());
  }

  @Test
  void noCallStartsWithoutConfirmationAndANewTokenRepeatsAllKeys() throws InterruptedException {
    String id = services.create(generic("app", "work", "").replicas(0)).service().getId();
    AtomicReference<OptionalLong> answer = new AtomicReference<>(OptionalLong.of(1));
    CountDownLatch refusals = new CountDownLatch(2);
    try (ReconcileLoop loop =
        ReconcileLoop.start(
            services,
            Map.of(),
            (key, cache, token) -> {
              calls.add(key + " " + token);
              return Requeue.NEVER;
            },
            () -> {
              if (OptionalLong.empty().equals(answer.get())) {
                refusals.countDown();
              }
              return answer.get();
            },
            Optional.empty())) {
      loop.setLeading(true);
      assertEquals(id + " 1", calls.take());
      answer.set(OptionalLong.empty());
      loop.trigger("key");
      refusals.await();
      assertEquals(List.of(), List.copyOf(calls));
      answer.set(OptionalLong.of(2));
      for (Set<String> missing = new HashSet<>(Set.of(id + " 2", "key 2")); !missing.isEmpty(); ) {
        missing.remove(calls.take());
      }
    }
  }
}
