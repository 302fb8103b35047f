package dev.swarm.manager.operation.volume;

import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.v1.HostPathsResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Asks nodes what they have at host paths. */
public record HostPathAgents(
    BiFunction<NodeId, HostPathsRequest, CompletionStage<HostPathsResponse>> agents) {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(3);

  public static HostPathAgents of(AgentRequests agents) {
    return new HostPathAgents(
        (node, request) -> agents.ask(node, VolumeProtocol.HOST_PATHS, request, TIME_LIMIT));
  }

  /** Returns the answers of the nodes that answer in time. Never fails. */
  public CompletionStage<Map<NodeId, HostPathsResponse>> ask(HostPathSurvey survey) {
    Map<NodeId, HostPathsResponse> answers = new ConcurrentHashMap<>();
    return all(survey.nodes().stream()
            .map(node ->
                agents
                    .apply(node, survey.request())
                    .whenComplete((answer, failure) -> {
                      if (failure == null) {
                        answers.put(node, answer);
                      } else if (cannotCheck(failure)) {
                        answers.put(node, HostPathsResponse.getDefaultInstance());
                      }
                    })))
        .handle((_, failure) -> answers);
  }

  private static boolean cannotCheck(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof AgentRequestException refusal
        && switch (refusal.kind()) {
          case DOCKER_ENGINE, OLDER_VERSION -> true;
          case NOT_CONNECTED, TIMEOUT, FAILED -> false;
        };
  }

  static CompletionStage<Void> all(Stream<? extends CompletionStage<?>> stages) {
    return CompletableFuture.allOf(
        stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
  }
}
