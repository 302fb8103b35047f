package dev.swarm.manager.report.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.stats.NodeSample;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.v1.NodeStats.Status;
import dev.swarm.v1.SampleUsageResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class UsageFanOutTest {
  private static final Duration LIMIT = Duration.ofSeconds(9);

  private final VirtualTime time = new VirtualTime();

  @Test
  void openRequestsNeverExceedTheConcurrencyAndAFailureAffectsOneNode() throws Exception {
    BlockingQueue<CompletableFuture<SampleUsageResponse>> asked = new LinkedBlockingQueue<>();
    AtomicInteger open = new AtomicInteger();
    UsageFanOut.Agents agents =
        (id, request, duration) -> {
          assertTrue(open.incrementAndGet() <= 3);
          CompletableFuture<SampleUsageResponse> answer = new CompletableFuture<>();
          asked.add(answer);
          return answer;
        };
    var call = new FutureTask<>(() -> new UsageFanOut(agents, time, 3, LIMIT).collect(nodes(9)));
    Thread.startVirtualThread(call);

    CompletableFuture<SampleUsageResponse> slow = asked.take();
    for (int i = 1; i < 9; i++) {
      CompletableFuture<SampleUsageResponse> answer = asked.take();
      open.decrementAndGet();
      answer.complete(SampleUsageResponse.getDefaultInstance());
    }
    slow.completeExceptionally(new IllegalStateException("x".repeat(10_000)));

    Map<NodeId, NodeSample> samples = new TreeMap<>(call.get());
    NodeSample first = samples.values().iterator().next();
    assertEquals(Status.FAILED, first.status());
    assertTrue(first.message().length() < 400);
    assertEquals(8, samples.values().stream().filter(one -> one.status() == Status.OK).count());
  }

  @Test
  void nodesShareOneTimeLimitAndTheRestAreReportedAsFailed() throws Exception {
    List<Long> timeouts = new ArrayList<>();
    UsageFanOut.Agents agents =
        (id, request, timeout) -> {
          timeouts.add(timeout.toSeconds());
          time.pass(Duration.ofSeconds(5));
          return CompletableFuture.completedFuture(SampleUsageResponse.getDefaultInstance());
        };

    Map<NodeId, NodeSample> samples =
        new TreeMap<>(new UsageFanOut(agents, time, 1, LIMIT).collect(nodes(3)));

    assertEquals(List.of(9L, 4L), timeouts);
    assertEquals(
        List.of(Status.OK, Status.OK, Status.FAILED),
        samples.values().stream().map(NodeSample::status).toList());
  }

  private static Map<NodeId, List<String>> nodes(int count) {
    Map<NodeId, List<String>> nodes = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      nodes.put(new NodeId("n" + i), List.of("t" + i));
    }
    return nodes;
  }
}
