package dev.swarm.manager.report.stats;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.report.stats.NodeSample;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.v1.NodeStats.Status;
import dev.swarm.v1.SampleUsageRequest;
import dev.swarm.v1.SampleUsageResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Asks nodes for the usage of their tasks, a limited number of nodes at a time.
 *
 * @param concurrency the most requests that one call keeps open
 * @param timeLimit for the whole call
 */
record UsageFanOut(Agents agents, Clock clock, int concurrency, Duration timeLimit) {
  private static final int MESSAGE_BYTES_MAX = 300;

  /** Sends a request to one node. The stage must complete within the timeout. */
  interface Agents {
    CompletionStage<SampleUsageResponse> ask(
        NodeId node, SampleUsageRequest request, Duration timeout);
  }

  /** Returns a sample for every node in {@code tasks}. Blocks. */
  Map<NodeId, NodeSample> collect(Map<NodeId, List<String>> tasks) throws InterruptedException {
    long deadline = clock.nanoTime() + timeLimit.toNanos();
    Map<NodeId, NodeSample> samples = new ConcurrentHashMap<>();
    Semaphore permits = new Semaphore(concurrency);
    for (Map.Entry<NodeId, List<String>> node : tasks.entrySet()) {
      permits.acquire();
      Duration left = Duration.ofNanos(deadline - clock.nanoTime());
      if (!left.isPositive()) {
        samples.put(
            node.getKey(),
            NodeSample.missing(
                Status.FAILED,
                "the time limit passed before the node was asked; select fewer nodes"));
        permits.release();
        continue;
      }
      var request = SampleUsageRequest.newBuilder().addAllTaskIds(node.getValue()).build();
      agents
          .ask(node.getKey(), request, left)
          .whenComplete((answer, failure) -> {
            samples.put(node.getKey(), failure == null ? NodeSample.of(answer) : missing(failure));
            permits.release();
          });
    }
    permits.acquire(concurrency);
    return samples;
  }

  private static NodeSample missing(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    String message = Excerpt.of(Reason.of(cause), MESSAGE_BYTES_MAX);
    if (!(cause instanceof AgentRequestException known)) {
      return NodeSample.missing(Status.FAILED, message);
    }
    return switch (known.kind()) {
      case DOCKER_ENGINE ->
          NodeSample.missing(
              Status.UNSUPPORTED,
              "Docker Engine nodes do not report usage; run 'docker stats' on the node");
      case OLDER_VERSION ->
          NodeSample.missing(
              Status.UNSUPPORTED, "the node's Swarm version does not report usage; upgrade it");
      case NOT_CONNECTED -> NodeSample.missing(Status.UNAVAILABLE, message);
      case TIMEOUT, FAILED -> NodeSample.missing(Status.FAILED, message);
    };
  }
}
