package dev.swarm.testkit;

import static dev.swarm.node.client.Specs.container;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.node.client.Rollout;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TestClusterTest {
  private static final Duration TIMEOUT = ofSeconds(60);

  private record Event(String node, Instant at) {}

  private final List<Event> starts = new CopyOnWriteArrayList<>();
  private final List<Event> stops = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @RegisterExtension final SwarmExtension swarm = SwarmExtension.of(3, this::engine);

  private Engine engine(TestNode node) {
    return SimpleEngine.of(
        "container",
        task -> {
          starts.add(new Event(node.hostname(), node.clock().now()));
          try {
            switch (task.task().getSpec().getContainer().getImage()) {
              case "fail" -> throw new IllegalStateException("out of cheese");
              case "brief" -> Thread.sleep(50);
              case "stubborn" -> released.join();
              default -> new CountDownLatch(1).await();
            }
          } finally {
            stops.add(new Event(node.hostname(), node.clock().now()));
          }
        });
  }

  private static TestNode run(TestCluster cluster, ServiceBuilder service) {
    return cluster.node(
        cluster.client().services().create(service).awaitRunning(TIMEOUT).getFirst().getNodeId());
  }

  private static NodeStatus.State state(TestCluster cluster, TestNode node) {
    return cluster.client().nodes().get(node.id()).getStatus().getState();
  }

  private List<Long> minutesBetweenStarts() {
    return IntStream.range(1, starts.size())
        .mapToObj(i -> Duration.between(starts.get(i - 1).at, starts.get(i).at).toMinutes())
        .toList();
  }

  @Test
  void killedNodeGoesDownAfterItsHeartbeatTimeoutAndItsTaskMoves(TestCluster cluster) {
    TestNode node = run(cluster, container("web", "web"));
    cluster.advance(ofDays(1)); // skipping time must not extend the timeout

    node.kill();
    assertEquals(1, stops.size());
    cluster.advance(ofSeconds(3));
    assertEquals(NodeStatus.State.DOWN, state(cluster, node));
    cluster.advance(ofMinutes(1));
    Task moved = cluster.client().services().rollout("web").awaitRunning(TIMEOUT).getFirst();
    assertNotEquals(node.id(), moved.getNodeId());

    node.restore();
    assertEquals(NodeStatus.State.READY, state(cluster, node));
    cluster.client().services().create(container("agent", "agent").global());
    cluster.advance(Duration.ZERO);
    assertEquals(5, starts.size());
  }

  @Test
  void partitionedNodeKeepsItsTaskUntilItIsRestored(TestCluster cluster) {
    TestNode node = run(cluster, container("web", "web"));

    node.partition();
    cluster.advance(ofDays(2));
    assertEquals(NodeStatus.State.DOWN, state(cluster, node));
    assertEquals(2, starts.size());
    assertEquals(List.of(), stops);

    node.restore();
    cluster.advance(Duration.ZERO);
    assertEquals(List.of(node.hostname()), stops.stream().map(Event::node).toList());
  }

  @Test
  void healthyNodesAndAtMostOneTasksSurviveAMonth(TestCluster cluster) {
    run(cluster, container("db", "db").label(OnDisconnect.LABEL, "stop=10s"));
    SwarmClient client = cluster.client();
    var nodes = client.nodes().list();
    Instant before = cluster.clock().now();

    cluster.advance(ofDays(30));

    assertEquals(nodes, client.nodes().list());
    assertEquals(List.of(), stops);
    Instant created =
        Durations.toJava(client.configs().create("late", new byte[] {1}).getMeta().getCreatedAt());
    assertEquals(30, Duration.between(before.minusMillis(1), created).toDays());
  }

  /** Counts the polls of one agent, which any periodic timer that prevents skipping multiplies. */
  @Test
  void idleMonthIsSkippedAndEndsWithAnImageCleanUp() throws InterruptedException {
    AtomicInteger polls = new AtomicInteger();
    BlockingQueue<Instant> cleanUps = new LinkedBlockingQueue<>();
    try (TestCluster cluster =
        TestCluster.start(
            1,
            node ->
                new ForwardingEngine(engine(node)) {
                  @Override
                  public CompletionStage<EngineOffer> describe() {
                    polls.incrementAndGet();
                    return super.describe();
                  }

                  @Override
                  public Optional<ImageStore> images() {
                    cleanUps.add(node.clock().now());
                    return Optional.empty();
                  }
                })) {
      cluster.advance(ofMinutes(1));
      int perMinute = polls.getAndSet(0);
      Instant lastDay = cluster.clock().now().plus(ofDays(29));

      cluster.advance(ofDays(30));

      assertTrue(polls.get() < perMinute * 300, polls + " polls, at " + perMinute + " a minute");
      Instant cleanUp;
      do {
        cleanUp = cleanUps.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(cleanUp, "no image clean-up ran on the last day");
      } while (cleanUp.isBefore(lastDay));
    }
  }

  @Test
  void atMostOneTaskSurvivesWithASlowHeartbeat(TestCluster cluster) {
    cluster
        .client()
        .updateCluster(spec ->
            spec.getDispatcherBuilder().setHeartbeatPeriod(Durations.toWire(ofSeconds(10))));
    run(cluster, container("db", "db").label(OnDisconnect.LABEL, "stop=1m"));

    cluster.advance(ofMinutes(10));

    assertEquals(List.of(), stops);
  }

  @Test
  void partitionedAtMostOneTaskStopsBeforeItsReplacementStarts(TestCluster cluster) {
    run(cluster, container("db", "db").label(OnDisconnect.LABEL, "stop=5h")).partition();

    cluster.advance(ofDays(1));

    assertEquals(List.of(300L), minutesBetweenStarts());
    assertTrue(stops.getFirst().at.isBefore(starts.getLast().at), stops + " " + starts);
  }

  @Test
  void everyRestartDelayPassesInTurn(TestCluster cluster) {
    cluster
        .client()
        .services()
        .create(container("web", "fail").restart(RestartCondition.ANY, ofHours(10)));

    cluster.advance(ofDays(2));

    assertEquals(List.of(600L, 600L, 600L, 600L), minutesBetweenStarts());
  }

  @Test
  void everyUpdateDelayPassesInTurn(TestCluster cluster) {
    run(cluster, container("web", "web:1").replicas(3));
    cluster.advance(Duration.ZERO);
    starts.clear();

    Rollout update =
        cluster
            .client()
            .services()
            .update(
                "web",
                web ->
                    web.image("web:2")
                        .spec(spec ->
                            spec.getUpdateBuilder()
                                .setParallelism(1)
                                .setDelay(Durations.toWire(ofDays(1)))));
    cluster.advance(ofDays(4));

    assertEquals(3, update.awaitRunning(TIMEOUT).size());
    assertEquals(List.of(1440L, 1440L), minutesBetweenStarts());
  }

  @Test
  void taskWithALocalVolumeWaitsForRescheduleAfter(TestCluster cluster) {
    cluster.client().setRescheduleAfter("12h");
    Mount data =
        Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data").setTarget("/data").build();
    run(
            cluster,
            container("db", "db")
                .spec(spec -> spec.getTaskBuilder().getContainerBuilder().addMounts(data)))
        .kill();

    cluster.advance(ofDays(1));

    assertEquals(List.of(720L), minutesBetweenStarts());
  }

  @Test
  void clockWaitsForAJobThatTakesRealTime(TestCluster cluster) {
    cluster.client().services().create(container("job", "brief").job(3, 1));

    cluster.advance(ofDays(1));

    assertEquals(List.of(0L, 0L), minutesBetweenStarts());
  }

  @Test
  void taskThatDoesNotStopDelaysTheClockOnceAndIsNamed(TestCluster cluster) {
    TestNode node = run(cluster, container("web", "stubborn"));
    try {
      cluster.client().services().remove("web");
      cluster.advance(ofDays(1));

      String text = cluster.describe();
      assertTrue(text.contains(node.hostname() + ", waiting for its engine to "), text);
      assertTrue(text.contains("stop web.1."), text);
    } finally {
      released.complete(null);
    }
  }

  @Test
  void interruptedAdvanceShowsTheEngineMethodThatBlocks() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    try (TestCluster cluster =
        TestCluster.start(
            1,
            node ->
                new ForwardingEngine(engine(node)) {
                  @Override
                  public CompletionStage<Unit> start(Task task) {
                    blocked.complete(null);
                    released.join();
                    return super.start(task);
                  }
                })) {
      var _ =
          CompletableFuture.runAsync(
              () -> cluster.client().services().create(container("web", "web")),
              Thread::startVirtualThread);
      blocked.join();

      Thread.currentThread().interrupt();
      Exception stuck = assertThrows(IllegalStateException.class, () -> cluster.advance(ofDays(1)));
      released.complete(null);

      assertTrue(Thread.interrupted());
      String trace = Throwables.getStackTraceAsString(stuck);
      assertTrue(trace.contains("gave up waiting for the clock to advance by PT24H"), trace);
      assertTrue(trace.contains(".start(TestClusterTest.java"), trace);
    }
  }

  @Test
  void descriptionShowsFaultsAndTaskErrors(TestCluster cluster) {
    cluster.node("node-1").kill();
    cluster.node("node-2").partition();
    cluster.advance(ofMinutes(1));
    cluster
        .client()
        .services()
        .create(container("web", "fail").restart(RestartCondition.ANY, ofHours(1)));
    cluster.client().services().create(container("db", "db").constraint("node.labels.a==b"));
    cluster.advance(ofMinutes(1));

    String text = cluster.describe();
    for (String part :
        List.of(
            "node node-1 (killed): down and active",
            "node node-2 (partitioned): down",
            "on node-3: failed since 2026-01-01T00:0",
            "out of cheese",
            "on no node: pending",
            "no suitable node")) {
      assertTrue(text.contains(part), text);
    }
  }

  @Test
  void clustersAreIndependentAndCloseTheirThreads(TestCluster cluster) {
    Thread[] loop = new Thread[1];
    try (TestCluster other =
        TestCluster.start(
            1,
            node ->
                new ForwardingEngine(engine(node)) {
                  @Override
                  public void whenOfferChanges(Runnable changed) {
                    loop[0] = Thread.currentThread();
                  }
                })) {
      run(other, container("web", "web"));
      other.advance(ofDays(3));
    }

    assertFalse(loop[0].isAlive());
    assertEquals(1, stops.size());
    assertEquals(List.of(), cluster.client().services().list());
    assertTrue(cluster.clock().now().isBefore(Instant.parse("2026-01-02T00:00:00Z")));
  }

  @Test
  void invalidUseIsRejected(TestCluster cluster) {
    Engine shared = SimpleEngine.of("container", context -> {});
    assertThrows(IllegalArgumentException.class, () -> TestCluster.start(2, node -> shared));
    assertThrows(IllegalArgumentException.class, () -> TestCluster.start(-1, this::engine));
    assertThrows(IllegalArgumentException.class, () -> cluster.advance(ofSeconds(-1)));
    assertThrows(IllegalArgumentException.class, () -> cluster.advance(ofDays(1_000_000)));
    assertEquals(
        "the cluster has no worker manager; its workers are [node-1, node-2, node-3]",
        assertThrows(IllegalArgumentException.class, () -> cluster.node("manager")).getMessage());

    TestNode node = cluster.node("node-1");
    node.kill();
    cluster.client().nodes().forceRemove(node.id());
    assertThrows(IllegalStateException.class, node::restore);

    cluster.close();
    assertThrows(IllegalStateException.class, () -> cluster.advance(ofSeconds(1)));
    assertThrows(IllegalStateException.class, () -> cluster.addNode("late"));
  }
}
