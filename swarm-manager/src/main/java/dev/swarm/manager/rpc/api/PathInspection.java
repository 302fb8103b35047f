package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.control.volume.PathCopySurvey;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.deploy.HostPathPreparation.Findings;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HostPathsResponse;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks nodes what they have at host paths. */
public interface PathInspection {
  /** Gets no answers. */
  PathInspection NONE = survey -> CompletableFuture.completedStage(Map.of());

  CompletionStage<Map<NodeId, HostPathsResponse>> ask(HostPathSurvey survey);

  /** Finds the copies of the host paths whose nodes the specs' constraints may exclude. */
  default CompletionStage<Findings> findCopies(Snapshot snapshot, List<ServiceSpec> specs) {
    CompletionStage<Findings> all = CompletableFuture.completedStage(Findings.NONE);
    for (ServiceSpec spec : specs) {
      PathCopySurvey survey = PathCopySurvey.of(snapshot, spec).orElse(null);
      if (survey != null) {
        all =
            all.thenCombine(
                ask(survey.questions()),
                (found, answers) -> found.and(state -> survey.changes(state, answers)));
      }
    }
    return all;
  }
}
