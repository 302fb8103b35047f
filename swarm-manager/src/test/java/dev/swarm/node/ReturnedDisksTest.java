package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.Requeue;
import dev.swarm.testing.FreePorts;
import dev.swarm.testing.TestSuite;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies that share a fenced database, and switch between a blue and a green set of disks. */
class ReturnedDisksTest {
  private static final int SHARDS = 3;

  private final List<String> addresses = Stream.generate(FreePorts::address).limit(3).toList();
  private final Map<Integer, SwarmNode> copies = new TreeMap<>();
  private final Map<Integer, Long> fences = new ConcurrentHashMap<>();
  private final Set<TaskContext> writers = ConcurrentHashMap.newKeySet();
  private final AtomicLong reconcilerToken = new AtomicLong();
  private final EmbeddedNodes nodes;
  private int peers = 3;

  ReturnedDisksTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void stop() {
    copies.values().forEach(SwarmNode::shutdown);
    copies.clear();
    reconcilerToken.set(0);
  }

  @Test
  void soleCopyWritesAgainAfterARollback() throws IOException {
    peers = 1;
    rollBack(1);
  }

  @Test
  void mostCopiesWriteAgainAfterARollback() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    rollBack(2);
  }

  private void rollBack(int returning) throws IOException {
    String blue = deploy("blue", peers);
    stop();
    deploy("green", peers);
    long green = Math.max(reconcilerToken.get(), fences.values().stream().reduce(0L, Math::max));
    stop();

    assertEquals(blue, deploy("blue", returning));

    assertTrue(reconcilerToken.get() > green);
    assertTrue(writers.stream().allMatch(task -> task.fencingToken() > green));
  }

  @Test
  void rollingRestartAndRegainedQuorumKeepAStaleSwarmBelowALaterOne() throws Exception {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    deploy("blue", peers);
    SwarmNode live = nodes.initialized("live");
    long liveToken = live.manager().orElseThrow().confirmLeadership().orElseThrow();
    live.close();

    for (int copy = 0; copy < peers; copy++) {
      copy(copy).shutdown();
      start("blue", copy).awaitReady(TIMEOUT);
    }
    assertTrue(leaderToken() < liveToken);

    copy(0).close();
    copy(1).close();
    await("the quorum is lost", () -> copy(2).role() != LocalRole.LEADER);
    start("blue", 0).awaitReady(TIMEOUT);
    assertTrue(leaderToken() < liveToken);
  }

  private long leaderToken() {
    AtomicLong token = new AtomicLong();
    await(
        "a leader has a token",
        () -> {
          for (SwarmNode copy : copies.values()) {
            if (copy.role() == LocalRole.LEADER) {
              copy.manager().orElseThrow().confirmLeadership().ifPresent(token::set);
            }
          }
          return token.get() != 0;
        });
    return token.get();
  }

  /** Returns the swarm's ID, once the database accepts every shard. */
  private String deploy(String disks, int count) throws IOException {
    for (int copy = 0; copy < count; copy++) {
      start(disks, copy);
    }
    copies.values().forEach(copy -> copy.awaitReady(TIMEOUT));
    var billing =
        generic("billing", "shard", "")
            .replicas(SHARDS)
            .rescheduleAfter(Duration.ZERO)
            .restart(RestartCondition.ANY, Duration.ZERO);
    copy(0).client().services().apply(billing);
    await("all shards write", () -> writers.size() == SHARDS && reconcilerToken.get() != 0);
    return copy(0).clusterId().orElseThrow();
  }

  private SwarmNode start(String disks, int copy) throws IOException {
    String name = "copy" + copy;
    int port = HostPort.exact(addresses.get(copy)).port();
    SwarmNode node =
        nodes.start(
            SwarmNode.builder(nodes.dataDir(disks + copy))
                .hostname(name)
                .listen(nodes.address(name))
                .advertise(nodes.address(name))
                .engine(SimpleEngine.of("shard", this::write))
                .bootstrap(
                    Bootstrap.of(addresses.subList(0, peers), "s".repeat(32))
                        .withListen(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))));
    node.reconcile(
        node.client().services(),
        Map.of(),
        (key, cache, token) -> {
          reconcilerToken.compareAndSet(0, token);
          return Requeue.NEVER;
        });
    copies.put(copy, node);
    return node;
  }

  private void write(TaskContext task) throws InterruptedException {
    if (fences.merge(task.slot(), task.fencingToken(), Math::max) > task.fencingToken()) {
      throw new IllegalStateException("a newer instance has taken over");
    }
    writers.add(task);
    try {
      new CountDownLatch(1).await();
    } finally {
      writers.remove(task);
    }
  }

  private SwarmNode copy(int number) {
    return Objects.requireNonNull(copies.get(number));
  }
}
