package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.EmbeddedNodes.join;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.HotSpotDiagnosticMXBean;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a fresh JVM, so that no other test's threads interfere. */
class ThreadLeakTest {
  @Test
  void closedNodesLeaveNoThreadsAndNoSystemProperties(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    Process program =
        EmbeddedNodes.childJvm(Program.class, directory.toString())
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(program.waitFor(4, TimeUnit.MINUTES), "the JVM exits by itself");
      assertEquals(0, program.exitValue(), Files.readString(log));
    } finally {
      program.destroyForcibly().waitFor();
    }
  }

  static final class Program {
    /** The JDK starts these threads on demand, and never stops them. */
    private static final Pattern JDK_THREAD =
        Pattern.compile(
            "ForkJoinPool.*|VirtualThread-.*|.*Poller.*|Cleaner-.*|process reaper.*|Attach"
                + " Listener|CompletableFutureDelayScheduler");

    /** Ratis shares up to eight idle daemon timers within the JVM, and has no way to stop them. */
    private static final Pattern RATIS_TIMER = Pattern.compile("timer[0-7]");

    private Program() {}

    public static void main(String[] arguments) throws Exception {
      Path directory = Path.of(arguments[0]);
      Set<Long> before = threads(directory).keySet();
      Set<String> properties = System.getProperties().stringPropertyNames();
      try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
        SwarmClient swarm = nodes.initialized("first").client();
        SwarmNode second = nodes.start("second");
        WorkerNode worker = nodes.startWorker("worker", nodes.engine());
        String address = nodes.address("first");
        join(() -> second.join(swarm.joinTokens().manager(), address), second::status);
        join(() -> worker.join(swarm.joinTokens().worker(), address), worker::status);
        swarm.services().create(container("web", "nginx").replicas(3)).awaitRunning(TIMEOUT);
        worker.leave(false);
      }
      failToStartAManager(directory);

      // gRPC and Netty stop their shared threads a second after the last user is gone.
      await(
          "all threads have ended",
          () -> {
            Map<Long, JsonNode> left = threads(directory);
            left.keySet().removeAll(before);
            left.values().removeIf(one -> JDK_THREAD.matcher(one.path("name").asText()).matches());
            left.values().removeIf(one -> RATIS_TIMER.matcher(one.path("name").asText()).matches());
            if (!left.isEmpty()) {
              throw new IllegalStateException("still running: " + left.values());
            }
            return true;
          });
      Set<String> added = new TreeSet<>(System.getProperties().stringPropertyNames());
      added.removeAll(properties);
      added.remove("user.timezone"); // set by the JDK at the first use of a time zone
      assertEquals(Set.of(), added);
    }

    /** Damages a file that only the Raft library reads, so that the start fails late. */
    private static void failToStartAManager(Path directory) throws IOException {
      try (Stream<Path> files = Files.walk(directory.resolve("first"))) {
        Path meta = files.filter(file -> file.endsWith("raft-meta")).findFirst().orElseThrow();
        Files.writeString(meta, "term=damaged");
      }
      try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
        SwarmNode node = nodes.start("first");
        await("the start has failed", () -> !node.status().error().isEmpty());
      }
    }

    /** All threads by ID. Only a thread dump includes virtual threads. */
    private static Map<Long, JsonNode> threads(Path directory) throws IOException {
      Path dump = directory.resolve("threads.json");
      Files.deleteIfExists(dump);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.JSON);
      Map<Long, JsonNode> threads = new HashMap<>();
      for (JsonNode thread : new ObjectMapper().readTree(dump.toFile()).findParents("tid")) {
        threads.put(thread.path("tid").asLong(), thread);
      }
      return threads;
    }
  }
}
