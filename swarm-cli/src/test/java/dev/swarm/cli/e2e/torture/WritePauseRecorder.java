package dev.swarm.cli.e2e.torture;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Writes constantly through each manager, and measures for how long no write is acknowledged. */
final class WritePauseRecorder implements AutoCloseable {
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(50);

  private final List<FaultTestNode> managers;

  /** When each manager's last acknowledged write was sent. */
  private final Map<FaultTestNode, Long> sentNanos = new ConcurrentHashMap<>();

  private final AtomicLong acknowledgedNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestPauseNanos = new AtomicLong();
  private final ExecutorService writers = Executors.newCachedThreadPool();

  WritePauseRecorder(List<FaultTestNode> managers) {
    this.managers = managers;
    managers.forEach(manager -> writers.execute(() -> write(manager)));
  }

  private void write(FaultTestNode manager) {
    while (!writers.isShutdown()) {
      try (ApiClient client = new ApiClient(Endpoint.parse(manager.host().daemon().url()))) {
        long sent = System.nanoTime();
        client.post(
            RequestTarget.of("configs", "create"),
            JsonNodeFactory.instance
                .objectNode()
                .put("Name", manager.host() + "-" + sent)
                .put("Data", "eA=="));
        long now = System.nanoTime();
        longestPauseNanos.accumulateAndGet(now - acknowledgedNanos.getAndSet(now), Math::max);
        sentNanos.put(manager, sent);
      } catch (IOException e) {
        // The pause continues, unless another manager accepts writes.
      }
      Poller.pause(BETWEEN_WRITES);
    }
  }

  void awaitEveryManager() {
    awaitNewWrites(managers.size());
  }

  /** Returns the longest pause between the fault and the first write that was sent after it. */
  Duration pauseAfter(Runnable fault) {
    longestPauseNanos.set(0);
    fault.run();
    awaitNewWrites(1);
    return Duration.ofNanos(longestPauseNanos.get());
  }

  private void awaitNewWrites(int managerCount) {
    long start = System.nanoTime();
    Poller.await(
        managerCount + " managers acknowledge writes",
        SwarmDriver.LIMIT,
        () -> sentNanos.values().stream().filter(sent -> sent > start).count() >= managerCount);
  }

  @Override
  public void close() {
    writers.close();
  }
}
