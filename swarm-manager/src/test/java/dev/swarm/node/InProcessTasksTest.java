package dev.swarm.node;

import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import dev.swarm.worker.node.WorkerNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InProcessTasksTest {
  /** Below the time after which a Down node's tasks are replaced anyway. */
  private static final Duration SOON = Duration.ofSeconds(25);

  private final BlockingQueue<TaskContext> started = new LinkedBlockingQueue<>();
  @AutoClose private final Engine first = engine();
  @AutoClose private final Engine second = engine();
  @TempDir Path directory;

  private Engine engine() {
    return SimpleEngine.of(
        "work",
        task -> {
          started.add(task);
          new CountDownLatch(1).await();
        });
  }

  private TaskContext next() throws InterruptedException {
    return Objects.requireNonNull(started.poll(SOON.toSeconds(), TimeUnit.SECONDS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shutdown", "node first", "engine first", "engine only"})
  void tasksThatEndWithTheirNodeOrEngineAreReplacedImmediately(String order) throws Exception {
    try (var nodes = new EmbeddedNodes(directory)) {
      SwarmClient swarm = nodes.initialized("m").client();
      WorkerNode old = nodes.startWorker("a", first);
      old.join(swarm.joinTokens().worker(), nodes.address("m"));
      swarm
          .services()
          .create(
              generic("one", "work", "")
                  .restart(
                      docker.swarmkit.v1.RestartPolicy.RestartCondition.ANY, Duration.ofHours(1)));
      long token = next().fencingToken();
      nodes.startWorker("b", second).join(swarm.joinTokens().worker(), nodes.address("m"));
      switch (order) {
        case "shutdown" -> old.shutdown();
        case "node first" -> {
          old.close();
          first.close();
        }
        case "engine first" -> {
          first.close();
          old.close();
        }
        default -> first.close();
      }
      assertTrue(next().fencingToken() > token);
    }
  }

  @Test
  void tokenRisesAcrossARestoreFromAnOlderBackup() throws Exception {
    try (var nodes = new EmbeddedNodes(directory)) {
      SwarmNode old = nodes.start(nodes.builder("a").engine(first));
      old.init(nodes.address("a"));
      var backup = new ByteArrayOutputStream();
      Backup made = old.backup();
      made.writeTo(backup);
      old.client().services().create(generic("one", "work", ""));
      long token = next().fencingToken();
      old.shutdown();
      SwarmNode restored = nodes.start(nodes.builder("b").engine(second));
      restored.restore(
          new ByteArrayInputStream(backup.toByteArray()), made.key(), nodes.address("b"));
      var _ =
          RecoveryGrpc.newBlockingStub(restored.channel())
              .finishRestore(FinishRestoreRequest.getDefaultInstance());
      restored.client().services().create(generic("one", "work", ""));
      assertTrue(next().fencingToken() > token);
    }
  }

  @Test
  void lockedNodeRemovesItsTasksWhenItLeaves() throws Exception {
    try (var nodes = new EmbeddedNodes(directory)) {
      SwarmNode node = nodes.start(nodes.builder("m").engine(first));
      node.init(InitRequest.of(nodes.address("m")).withAutoLock());
      node.client().services().create(generic("one", "work", "")).awaitRunning(SOON);
      node.close();
      SwarmNode locked = nodes.start(nodes.builder("m").engine(first));
      assertEquals(NodePhase.LOCKED, locked.phase());
      locked.leave(true);
      assertEquals(List.of(), first.list().toCompletableFuture().join());
    }
  }

  @Test
  void clusterWorksWhileTheApplicationOccupiesAllSharedThreads() throws Exception {
    Path log = directory.resolve("log");
    Process jvm =
        EmbeddedNodes.childJvm(Occupied.class, "" + directory).redirectOutput(log.toFile()).start();
    try {
      assertTrue(
          jvm.waitFor(EmbeddedNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS) && jvm.exitValue() == 0,
          Files.readString(log));
    } finally {
      jvm.destroyForcibly().waitFor();
    }
  }

  static final class Occupied {
    public static void main(String[] args) throws IOException {
      System.setProperty("jdk.virtualThreadScheduler.parallelism", "1");
      Thread.startVirtualThread(PinnedCarrier::new);
      Thread starved = Thread.startVirtualThread(() -> {});
      for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 2; i++) {
        ForkJoinPool.commonPool().execute(InProcessTasksTest::parkForever);
      }
      try (var nodes = new EmbeddedNodes(Path.of(args[0]))) {
        SwarmNode leader = nodes.initialized("a");
        SwarmNode follower = nodes.start("b");
        for (SwarmNode node : List.of(follower, nodes.start("c"))) {
          node.join(leader.client().joinTokens().manager(), nodes.address("a"));
        }
        leader.shutdown();
        follower
            .client()
            .services()
            .create(Specs.container("web", "nginx").replicas(2))
            .awaitRunning(EmbeddedNodes.TIMEOUT);
      }
      assertTrue(starved.isAlive(), "a virtual thread has run");
    }
  }

  /** A virtual thread that parks in a class initializer keeps its carrier, and uses no CPU. */
  private static final class PinnedCarrier {
    static {
      parkForever();
    }
  }

  private static void parkForever() {
    while (true) {
      LockSupport.park();
    }
  }
}
