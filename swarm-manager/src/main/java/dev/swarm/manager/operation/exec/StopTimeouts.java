package dev.swarm.manager.operation.exec;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.StopTimeoutResponse;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;

/** Sends a stop timeout to the nodes that run a service. */
public record StopTimeouts(Requests state, AgentRequests agents) {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

  CompletionStage<StopTimeoutResponse> set(StopTimeout request) {
    Snapshot snapshot = state.snapshot();
    ServiceId service = new ServiceId(request.getServiceId());
    Set<String> warnings = new ConcurrentSkipListSet<>();
    return CompletableFuture.allOf(
            snapshot.tasksOf(service).slots().keys().stream()
                .flatMap(slot -> snapshot.tasksIn(service, slot).stream())
                .filter(Task::occupiesNode)
                .map(Task::node)
                .distinct()
                .map(node -> ask(node, request, warnings))
                .toArray(CompletableFuture[]::new))
        .thenApply(_ -> StopTimeoutResponse.newBuilder().addAllWarnings(warnings).build());
  }

  private CompletableFuture<?> ask(NodeId node, StopTimeout request, Set<String> warnings) {
    return agents
        .ask(node, ExecProtocol.STOP_TIMEOUT, request, TIME_LIMIT)
        .handle((answer, failure) ->
            failure != null
                && warnings.add(
                    "node %s keeps the service's stop grace period: %s"
                        .formatted(state.snapshot().nodeName(node), Reason.of(failure))))
        .toCompletableFuture();
  }
}
