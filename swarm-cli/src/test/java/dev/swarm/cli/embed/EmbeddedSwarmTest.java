package dev.swarm.cli.embed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.manager.Manager;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.ListConfigsRequest;
import docker.swarmkit.v1.ListNodesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedSwarmTest {
  private static final Duration GONE_WITHIN = Duration.ofSeconds(20);

  @Test
  @Timeout(60)
  void embeddedSwarmRunsTasksAndStopsWithoutLeakingThreads() throws InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    AtomicInteger started = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();

    EmbeddedSwarm.run(() -> {
      started.incrementAndGet();
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException stopped) {
        ended.incrementAndGet();
      }
    });

    assertTrue(started.get() >= 5, "five tasks ran");
    assertEquals(started.get(), ended.get(), "every program was told to end");
    for (Thread thread : remaining(before)) {
      assertTrue(thread.join(GONE_WITHIN), "left over: " + thread);
    }
  }

  @Test
  @Timeout(60)
  void clusterStateOnDiskSurvivesManagerRestart(@TempDir Path directory)
      throws IOException, CredentialException {
    DurableManager program =
        new DurableManager(directory, new HostPort("127.0.0.1", FreePorts.port()));
    String node;
    try (Manager first = program.start()) {
      first.ready().toCompletableFuture().join();
      node = onlyNode(first);
      ControlGrpc.newBlockingStub(first.localChannel())
          .createConfig(
              CreateConfigRequest.newBuilder()
                  .setSpec(
                      ConfigSpec.newBuilder()
                          .setAnnotations(Annotations.newBuilder().setName("kept"))
                          .setData(ByteString.copyFromUtf8("for later")))
                  .build());
    }
    try (Manager second = program.start()) {
      second.ready().toCompletableFuture().join();
      assertEquals(node, onlyNode(second));
      assertEquals(
          List.of("kept"),
          ControlGrpc.newBlockingStub(second.localChannel())
              .listConfigs(ListConfigsRequest.getDefaultInstance())
              .getConfigsList()
              .stream()
              .map(config -> config.getSpec().getAnnotations().getName())
              .toList());
    }
  }

  private static String onlyNode(Manager manager) {
    return ControlGrpc.newBlockingStub(manager.localChannel())
        .listNodes(ListNodesRequest.getDefaultInstance())
        .getNodes(0)
        .getId();
  }

  /**
   * Returns the new threads, except library daemon threads: gRPC's shared pools stop after a delay.
   */
  private static Set<Thread> remaining(Set<Thread> before) {
    Set<Thread> now = new HashSet<>(Thread.getAllStackTraces().keySet());
    now.removeAll(before);
    now.removeIf(thread ->
        thread.isDaemon()
            && !thread.getName().startsWith("swarm-")
            && !thread.getName().startsWith("task-"));
    return now;
  }
}
