package dev.swarm.manager.operation.image;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.wire.ImageRequests;
import dev.swarm.core.operation.image.OutdatedImageQuery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.Timeouts;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.InspectImagesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of tasks whose image tag was rebuilt since they started. Used on the leader. */
public final class OutdatedImages {
  private static final Logger LOG = LoggerFactory.getLogger(OutdatedImages.class);
  private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

  /** Shorter than the time limit, so that one unresponsive node does not hide all answers. */
  private static final Duration NODE_TIMEOUT = Duration.ofMillis(1500);

  private final AgentRequests agents;
  private final Executor executor;

  /** {@code executor} keeps the work off the caller's thread and the dispatcher's event loop. */
  public OutdatedImages(AgentRequests agents, Executor executor) {
    this.agents = agents;
    this.executor = executor;
  }

  /** Returns at most one warning per service. Never fails, and completes within 2 s. */
  public CompletionStage<List<String>> warnings(Snapshot snapshot, List<Service> services) {
    CompletableFuture<List<String>> warnings =
        CompletableFuture.completedFuture(snapshot)
            .thenComposeAsync(state -> ask(new OutdatedImageQuery(state, services)), executor)
            .exceptionally(failure -> {
              LOG.warn("cannot check whether tasks run outdated images", failure);
              return List.of();
            });
    return Timeouts.completeAfter(
        warnings, List.of(), TIME_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<List<String>> ask(OutdatedImageQuery query) {
    Map<NodeId, InspectImagesResponse> answers = new ConcurrentHashMap<>();
    CompletableFuture<?>[] asked =
        query.requests().entrySet().stream()
            .map(request ->
                agents
                    .ask(request.getKey(), ImageRequests.INSPECT, request.getValue(), NODE_TIMEOUT)
                    .thenAccept(answer -> answers.put(request.getKey(), answer))
                    .toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    // A node that cannot answer is skipped.
    return CompletableFuture.allOf(asked)
        .handleAsync((_, error) -> query.warnings(answers), executor);
  }
}
